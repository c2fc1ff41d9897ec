using System.Globalization;
using System.Text;
using Google.Protobuf.Reflection;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Parses one .proto file into a descriptor whose names and options are not resolved yet.</summary>
/// <remarks>
/// protobuf-net parses the declarations. It never sees an import, so it opens nothing. It gets a numbered placeholder
/// for each list of options, because it merges repeated options, drops those with default values and rounds floats.
/// Its linker is not used either: that ignores the case of names, and its time is not bounded.
/// </remarks>
internal sealed class TextParser(string text, SchemaBudget budget)
{
    /// <summary>Marks the options of a group's field, which the library only accepts in the group's body.</summary>
    private const string GroupMark = "group";

    private readonly Dictionary<string, List<OptionText>> _options = [];
    private readonly List<(string Path, string? Modifier)> _imports = [];
    private readonly List<Token> _statements = [];

    public FileDescriptorProto Parse()
    {
        var tokens = new Lexer(text).ReadAll();
        if (tokens.Length == 0)
        {
            throw new SchemaException("The schema is empty.");
        }

        SplitStatements(new TokenCursor(tokens));
        var file = ParseStatements();
        foreach (var (path, modifier) in _imports.DistinctBy(import => import.Path))
        {
            (modifier == "option" ? file.OptionDependencies : file.Dependencies).Add(path);
        }

        file.PublicDependencies = FindImports(file, "public");
        file.WeakDependencies = FindImports(file, "weak");
        foreach (var scope in Declarations.Of(file))
        {
            RepairFields(scope);
        }

        return file;
    }

    /// <summary>Returns the options that a placeholder stands for.</summary>
    public List<OptionText> GetOptions(UninterpretedOption placeholder) => _options[placeholder.Names[0].name_part];

    /// <summary>The library reads neither octal numbers nor negative reserved ones, except in hexadecimal.</summary>
    private static string RewriteNumber(Token token) => Literals.ParseInteger(token.Text) switch
    {
        { } value when value >= 0 && value <= int.MaxValue => value.ToString(CultureInfo.InvariantCulture),
        { } value when value < 0 && value >= int.MinValue => $"0x{(int)value:X}",
        _ => throw token.Error($"{Names.Show(token.Text)} is not a 32-bit integer"),
    };

    private static void RepairFields(Declarations scope)
    {
        foreach (var field in scope.Fields.Concat(scope.Extensions))
        {
            field.ResetJsonName();
            var isGroup = field.type == FieldDescriptorProto.Type.TypeGroup;
            var body = isGroup ? scope.Messages.Find(message => message.Name == field.TypeName) : null;
            if (body?.Options?.UninterpretedOptions is [var first, ..]
                && first.Names[0].name_part.StartsWith(GroupMark, StringComparison.Ordinal))
            {
                field.Options = new() { UninterpretedOptions = { first } };
                body.Options.UninterpretedOptions.RemoveAt(0);
            }
        }
    }

    private int[] FindImports(FileDescriptorProto file, string modifier)
    {
        var paths = _imports.Where(import => import.Modifier == modifier).Select(import => import.Path).ToHashSet();
        return [.. Enumerable.Range(0, file.Dependencies.Count).Where(i => paths.Contains(file.Dependencies[i]))];
    }

    private void SplitStatements(TokenCursor tokens)
    {
        var outer = new Stack<Block>();
        var block = new Block(isEnum: false);
        while (!tokens.IsAtEnd)
        {
            var first = tokens.Current;
            if (outer.Count == 0 && tokens.TakeIf("import"))
            {
                var modifier = tokens.Current.Text is "public" or "weak" or "option" ? tokens.Take().Text : null;
                _imports.Add((Encoding.UTF8.GetString(tokens.TakeString()), modifier));
                tokens.Expect(";");
                continue;
            }

            if (tokens.TakeIf("option"))
            {
                _statements.Add(first with { Text = $"option {AddPlaceholder("", [OptionText.Read(tokens)])};" });
                tokens.Expect(";");
                continue;
            }

            var words = ReadStatement(tokens, out var opensBlock);
            _statements.Add(first with { Text = string.Join(' ', words) });

            // Each item of a list counts, and so does the entry type of a map.
            var declared = 1 + words.Count(word => word is "," or "extensions");
            block.Count += declared;
            budget.AddDeclarationPairs(block.IsEnum && first.Text != "reserved" ? 0 : (long)declared * block.Count);
            if (opensBlock)
            {
                // An extend block or a oneof adds to the declarations of the message around it.
                outer.Push(block);
                block = first.Text is "extend" or "oneof" ? block : new Block(words is [.., "enum", _, "{"]);
            }
            else if (first.Text == "}" && outer.TryPop(out var parent))
            {
                block = parent;
            }
        }
    }

    private List<string> ReadStatement(TokenCursor tokens, out bool opensBlock)
    {
        var words = new List<string>();
        while (true)
        {
            var token = tokens.Take();
            opensBlock = token.Text == "{";
            if (token.Text == "[")
            {
                var options = ReadOptionList(tokens);
                opensBlock = tokens.TakeIf("{");
                words.Add(opensBlock
                    ? $"{{ option {AddPlaceholder(GroupMark, options)};"
                    : $"[{AddPlaceholder("", options)}]");
            }
            else if (token.Text == "," && words is ["extensions", ..])
            {
                // The library skips the token after this comma.
                words.AddRange([";", "extensions"]);
            }
            else
            {
                words.Add(token.IsNumber ? RewriteNumber(token) : token.Text);
            }

            if (token.Text == "}" && words.Count > 1)
            {
                throw token.Error("expected \";\" before \"}\"");
            }

            if (opensBlock || token.Text is ";" or "}")
            {
                return words;
            }
        }
    }

    private static List<OptionText> ReadOptionList(TokenCursor tokens)
    {
        var options = new List<OptionText>();
        do
        {
            options.Add(OptionText.Read(tokens));
        }
        while (tokens.TakeIf(","));

        tokens.Expect("]");
        return options;
    }

    private string AddPlaceholder(string mark, List<OptionText> options)
    {
        var name = $"{mark}_{_options.Count}";
        _options.Add(name, options);
        return $"({name}) = 0";
    }

    private FileDescriptorProto ParseStatements()
    {
        var set = new FileDescriptorSet();
        try
        {
            using var reader = new StatementReader(_statements, set);
            set.Add("default", includeInOutput: true, reader);
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException or NullReferenceException)
        {
            throw new SchemaException("The schema is not valid .proto text.", e);
        }

        // The library's other warnings are errors in protoc.
        var problem = set.GetErrors()
            .FirstOrDefault(error => !error.Message.StartsWith("no syntax", StringComparison.Ordinal));
        if (problem is not null)
        {
            var statement = _statements[Math.Clamp(problem.LineNumber - 1, 0, _statements.Count - 1)];
            throw statement.Error($"{Literals.Quote(problem.Message)[1..^1]}, at {Names.Show(problem.Text)}");
        }

        return set.Files[0];
    }

    /// <summary>Counts the declarations between two braces. The library does not compare an enum's values.</summary>
    private sealed class Block(bool isEnum)
    {
        public bool IsEnum { get; } = isEnum;

        public int Count { get; set; }
    }

    /// <summary>Gives the library one statement per line, and stops it at its first error or warning.</summary>
    private sealed class StatementReader(List<Token> statements, FileDescriptorSet set) : TextReader
    {
        private int _next;

        public override string? ReadLine() =>
            _next < statements.Count && set.GetErrors().Length == 0 ? statements[_next++].Text : null;
    }
}
