using System.Text;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Converts options from the text format to the binary format.</summary>
/// <param name="scope">Where the names of extensions are resolved.</param>
internal sealed class OptionEncoder(TypeSet types, string scope)
{
    private readonly WireWriter _output = new();

    public ReadOnlySpan<byte> Written => _output.Written;

    public void Write(MessageType options, OptionText option)
    {
        var value = new TokenCursor(option.Value);
        var open = new Stack<WireWriter.Section>();
        var field = FindField(options, option.Path[0], value.Current);
        if (field.Name == "uninterpreted_option")
        {
            throw value.Current.Error("uninterpreted_option cannot be set");
        }

        foreach (var part in option.Path.Skip(1))
        {
            open.Push(_output.Begin(field.Number, field.Wire));
            var type = field.Message ?? throw value.Current.Error($"the option {field.Name} has no fields");
            field = FindField(type, part, value.Current);
        }

        WriteValues(field, value);
        while (open.TryPop(out var section))
        {
            _output.End(section);
        }
    }

    private Field FindField(MessageType type, OptionText.Part part, Token near)
    {
        // The text format names a group after its message.
        var field = part.IsExtension
            ? types.Resolve(scope, part.Name)
                .Select(symbol => symbol.Definition as Field)
                .FirstOrDefault(extension => extension?.Extendee == type.FullName)
            : type.Find(part.Name) ?? type.Find(part.Name.ToLowerInvariant());
        return field ?? throw near.Error($"{type.FullName} has no option or field {Names.Show(part.Name)}");
    }

    private void WriteValues(Field field, TokenCursor tokens)
    {
        if (!field.IsRepeated || !tokens.TakeIf("["))
        {
            WriteValue(field, tokens);
            return;
        }

        while (!tokens.TakeIf("]"))
        {
            WriteValue(field, tokens);
            tokens.TakeIf(",");
        }
    }

    private void WriteValue(Field field, TokenCursor tokens)
    {
        if (field.Message is { } type)
        {
            var section = _output.Begin(field.Number, field.Wire);
            WriteMessage(type, tokens);
            _output.End(section);
        }
        else if (field.Enum?.FullName == "google.protobuf.Edition" && tokens.Current.IsString)
        {
            // Protobuf 24 had a string field of this name. It is unknown today, so a descriptor loses it too.
            tokens.TakeString();
        }
        else if (field.IsNumeric)
        {
            var token = tokens.Take();
            var bits = (ulong?)field.Enum?.FindNumber(token.Text)
                ?? Literals.ParseNumber(field.Type, token.Text)
                ?? throw token.Error($"{Names.Show(token.Text)} is not a valid {field.TypeName} for {field.Name}");
            _output.WriteField(field.Number, field.Wire, bits);
        }
        else
        {
            _output.WriteField(field.Number, tokens.TakeString());
        }
    }

    /// <summary>The lexer has limited the nesting of brackets, and with it this recursion.</summary>
    private void WriteMessage(MessageType type, TokenCursor tokens)
    {
        var close = tokens.Is("<") ? ">" : "}";
        tokens.Expect(close == ">" ? "<" : "{");
        while (!tokens.TakeIf(close))
        {
            var near = tokens.Current;
            var isExtension = tokens.TakeIf("[");
            var name = tokens.TakeWord();
            if (isExtension && type.WellKnown == WellKnown.Any && tokens.TakeIf("/"))
            {
                WriteAny(name, tokens);
            }
            else
            {
                if (isExtension)
                {
                    tokens.Expect("]");
                }

                tokens.TakeIf(":");
                WriteValues(FindField(type, new(name, isExtension), near), tokens);
            }

            _ = tokens.TakeIf(",") || tokens.TakeIf(";");
        }
    }

    private void WriteAny(string host, TokenCursor tokens)
    {
        var name = tokens.Take();
        var type = types.Find<MessageType>(name.Text) ?? throw name.Error($"unknown type {Names.Show(name.Text)}");
        tokens.Expect("]");
        tokens.TakeIf(":");
        _output.WriteField(1, Encoding.UTF8.GetBytes($"{host}/{name.Text}"));
        var section = _output.Begin(2, WireType.LengthDelimited);
        WriteMessage(type, tokens);
        _output.End(section);
    }
}
