using System.Text;
using Google.Protobuf.Reflection;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Parses one .proto file into a descriptor whose names and options are not resolved yet.</summary>
/// <remarks>
/// protobuf-net's parser is not used: it compares each declaration with all earlier ones, merges repeated options and
/// rounds floats. <see cref="DeclarationRules"/> checks the names and numbers.
/// </remarks>
internal sealed class TextParser(StatementReader reader)
{
    private readonly TokenCursor _tokens = reader.Tokens;
    private readonly FileDescriptorProto _file = new() { Name = "default" };
    private readonly List<(string Path, string? Modifier)> _imports = [];

    public FileDescriptorProto Parse()
    {
        var types = new TypeParser(reader, _file);
        var scope = Declarations.TopLevel(_file);
        while (!_tokens.IsAtEnd)
        {
            if (!types.TryReadType(scope))
            {
                ReadStatement();
            }
        }

        foreach (var (path, modifier) in _imports.DistinctBy(import => import.Path))
        {
            (modifier == "option" ? _file.OptionDependencies : _file.Dependencies).Add(path);
        }

        _file.PublicDependencies = FindImports("public");
        _file.WeakDependencies = FindImports("weak");
        return _file;
    }

    private void ReadStatement()
    {
        var keyword = _tokens.Take();
        switch (keyword.Text)
        {
            case ";":
                break;
            case "syntax" or "edition":
                ReadSyntax(keyword);
                break;
            case "package":
                _file.Package = _tokens.TakeWord();
                break;
            case "import":
                var modifier = _tokens.Current.Text is "public" or "weak" or "option" ? _tokens.Take().Text : null;
                _imports.Add((Encoding.UTF8.GetString(_tokens.TakeString()), modifier));
                _tokens.Expect(";");
                break;
            case "option":
                reader.ReadOption(_file.Options ??= new());
                break;
            case "service":
                var service = new ServiceDescriptorProto { Name = _tokens.TakeWord() };
                reader.ReadBlock(() => ReadServiceMember(service));
                _file.Services.Add(service);
                break;
            default:
                throw keyword.Error($"expected a declaration, but found {Names.Show(keyword.Text)}");
        }
    }

    private void ReadSyntax(Token keyword)
    {
        if (_file.MessageTypes.Count + _file.EnumTypes.Count + _file.Extensions.Count > 0)
        {
            throw keyword.Error($"the {keyword.Text} must be set before types are defined");
        }

        _tokens.Expect("=");
        var value = Encoding.UTF8.GetString(_tokens.TakeString());
        _tokens.Expect(";");
        switch (keyword.Text, value)
        {
            case ("syntax", "proto2"):
                _file.ResetSyntax();
                break;
            case ("syntax", "proto3"):
                _file.Syntax = value;
                break;
            case ("edition", "2023" or "2024"):
                _file.Syntax = "editions";
                _file.Edition = value == "2023" ? Edition.Edition2023 : Edition.Edition2024;
                break;
            default:
                throw keyword.Error($"unknown {keyword.Text} {Names.Show(value)}");
        }
    }

    private void ReadServiceMember(ServiceDescriptorProto service)
    {
        if (_tokens.TakeIf("option"))
        {
            reader.ReadOption(service.Options ??= new());
            return;
        }

        _tokens.Expect("rpc");
        var method = new MethodDescriptorProto { Name = _tokens.TakeWord() };
        service.Methods.Add(method);
        method.InputType = ReadMethodType(onStream: () => method.ClientStreaming = true);
        _tokens.Expect("returns");
        method.OutputType = ReadMethodType(onStream: () => method.ServerStreaming = true);
        if (!_tokens.TakeIf(";"))
        {
            reader.ReadBlock(() =>
            {
                _tokens.Expect("option");
                reader.ReadOption(method.Options ??= new());
            });
        }
    }

    private string ReadMethodType(Action onStream)
    {
        _tokens.Expect("(");
        if (_tokens.TakeIf("stream"))
        {
            onStream();
        }

        var name = _tokens.TakeWord();
        _tokens.Expect(")");
        return name;
    }

    private int[] FindImports(string modifier)
    {
        var paths = _imports.Where(import => import.Modifier == modifier).Select(import => import.Path).ToHashSet();
        return [.. Enumerable.Range(0, _file.Dependencies.Count).Where(i => paths.Contains(_file.Dependencies[i]))];
    }
}
