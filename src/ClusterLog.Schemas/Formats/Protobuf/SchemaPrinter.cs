using Google.Protobuf.Reflection;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;
using Label = Google.Protobuf.Reflection.FieldDescriptorProto.Label;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>Prints a linked descriptor as .proto text. Messages always keep their order.</summary>
/// <param name="normalize">Also sort imports, fields, enums, enum values and reserved ranges.</param>
internal sealed class SchemaPrinter(LoadedFile loaded, TypeSet types, bool normalize)
{
    private const int FieldNumberMax = Field.NumberMax;

    private static readonly HashSet<string> Keywords =
    [
        .. "message enum option reserved extensions extend oneof map optional required repeated stream".Split(' '),
        .. "export local".Split(' '),
        .. Enum.GetValues<FieldType>().Select(Scalars.Keyword),
    ];

    private readonly FileDescriptorProto _file = loaded.Descriptor;
    private readonly OptionPrinter _options = new(types);
    private readonly ProtoText _text = new();

    public string Print()
    {
        _text.Line(_file.Syntax == "editions"
            ? $"edition = {Literals.Quote(_file.Edition.ToString().Replace("Edition", "", StringComparison.Ordinal))};"
            : $"syntax = {Literals.Quote(_file.Syntax.Length == 0 ? "proto2" : _file.Syntax)};");
        if (_file.Package.Length > 0)
        {
            _text.Line($"package {_file.Package};");
        }

        PrintImports();
        PrintOptions(_file.Package, _file.Options);
        PrintMembers(Declarations.TopLevel(_file));
        _file.Services.ForEach(PrintService);
        return _text.ToString();
    }

    private static string Brackets(List<string> options) => options.Count > 0 ? $" [{string.Join(", ", options)}]" : "";

    private static string Modifier(SymbolVisibility visibility) => visibility switch
    {
        SymbolVisibility.VisibilityExport => "export ",
        SymbolVisibility.VisibilityLocal => "local ",
        _ => "",
    };

    private static string Range(int first, int last, int max) =>
        first == last ? $"{first}" : last == max ? $"{first} to max" : $"{first} to {last}";

    private IEnumerable<T> Sorted<T>(IEnumerable<T> items, Func<T, int> key) => normalize ? items.OrderBy(key) : items;

    private IEnumerable<T> Sorted<T>(IEnumerable<T> items, Func<T, string> key) =>
        normalize ? items.OrderBy(key, StringComparer.Ordinal) : items;

    private void PrintImports()
    {
        HashSet<int> isPublic = [.. _file.PublicDependencies ?? []];
        HashSet<int> isWeak = [.. _file.WeakDependencies ?? []];
        var imports = _file.Dependencies
            .Select((path, i) => (isPublic.Contains(i) ? "public " : isWeak.Contains(i) ? "weak " : "", path));
        var optionImports = Sorted(_file.OptionDependencies, path => path).Select(path => ("option ", path));
        _text.Gap();
        foreach (var (modifier, path) in Sorted(imports, import => import.path).Concat(optionImports))
        {
            _text.Line($"import {modifier}{Literals.Quote(path)};");
        }

        _text.Gap();
    }

    private void PrintOptions(string scope, object? options)
    {
        _options.Print(scope, options).ForEach(option => _text.Line($"option {option};"));
        _text.Gap();
    }

    private void PrintMembers(Declarations scope)
    {
        var order = new NestedOrder(scope, loaded.ExplicitEntries);

        // Sorting would change the indexes of groups.
        var hasGroups = scope.Fields.Concat(scope.Extensions).Any(field => field.type == FieldType.TypeGroup);
        var members = Sorted(scope.Fields, field => hasGroups ? 0 : field.Number)
            .GroupBy(field => field.ShouldSerializeOneofIndex() && !field.Proto3Optional
                ? (object)scope.Message!.OneofDecls[field.OneofIndex]
                : field);
        foreach (var member in members)
        {
            order.TakeBefore(member).ForEach(message => PrintMessage(scope, message));
            if (member.Key is OneofDescriptorProto oneof)
            {
                _text.Open($"oneof {oneof.Name}");
                PrintOptions(scope.Scope, oneof.Options);
                member.ToList().ForEach(field => PrintField(scope, order, field, isInOneof: true));
                _text.Close();
            }
            else
            {
                PrintField(scope, order, member.Single(), isInOneof: false);
            }
        }

        PrintExtensions(scope, order);
        foreach (var message in order.Remaining())
        {
            PrintMessage(scope, message);
        }

        foreach (var type in Sorted(scope.Enums, type => type.Name))
        {
            PrintEnum(scope.Scope, type);
        }
    }

    private void PrintExtensions(Declarations scope, NestedOrder order)
    {
        string? open = null;
        foreach (var field in scope.Extensions)
        {
            var before = order.TakeBefore([field]);
            if (open != field.Extendee || before.Count > 0)
            {
                CloseExtend();
                before.ForEach(message => PrintMessage(scope, message));
                _text.Open($"extend {QualifiedName(scope.Scope, field.Extendee)}");
                open = field.Extendee;
            }

            PrintField(scope, order, field, isInOneof: false);
        }

        CloseExtend();

        void CloseExtend()
        {
            if (open is not null)
            {
                _text.Close();
            }
        }
    }

    private void PrintField(Declarations scope, NestedOrder order, FieldDescriptorProto field, bool isInOneof)
    {
        var label = field.label switch
        {
            Label.LabelRepeated => "repeated ",
            Label.LabelRequired => "required ",
            _ => field.Proto3Optional || (_file.Syntax is "" or "proto2" && !isInOneof) ? "optional " : "",
        };
        var tail = $" = {field.Number}{Brackets(_options.PrintField(scope.Scope, field))}";
        if (order.ImpliedBy(field) is not { } implied)
        {
            _text.Line($"{label}{TypeName(scope.Scope, field)} {field.Name}{tail};");
        }
        else if (field.type == FieldType.TypeGroup)
        {
            PrintMessage(scope, implied, $"{label}group {implied.Name}{tail}");
        }
        else
        {
            var (key, value) = (TypeName(scope.Scope, implied.Fields[0]), TypeName(scope.Scope, implied.Fields[1]));
            _text.Line($"map<{key}, {value}> {field.Name}{tail};");
        }
    }

    private void PrintMessage(Declarations parent, DescriptorProto message, string? header = null)
    {
        var scope = parent.Enter(message);
        _text.Open(header ?? $"{Modifier(message.Visibility)}message {message.Name}");
        PrintOptions(scope.Scope, message.Options);
        var reserved = message.ReservedRanges.Select(range => (range.Start, range.End - 1));
        PrintReserved(reserved, message.ReservedNames, FieldNumberMax);
        foreach (var range in Sorted(message.ExtensionRanges, range => range.Start))
        {
            var last = message.Options?.MessageSetWireFormat == true && range.End > FieldNumberMax
                ? FieldNumberMax
                : range.End - 1;
            var options = Brackets(_options.Print(scope.Scope, range.Options));
            _text.Line($"extensions {Range(range.Start, last, FieldNumberMax)}{options};");
        }

        _text.Gap();
        PrintMembers(scope);
        _text.Close();
    }

    private void PrintReserved(IEnumerable<(int First, int Last)> ranges, List<string> names, int max)
    {
        var numbers = Sorted(ranges, range => range.First).Select(range => Range(range.First, range.Last, max));
        var words = Sorted(names.Distinct(), name => name)
            .Select(name => _file.Syntax == "editions" ? name : Literals.Quote(name));
        foreach (var list in new[] { string.Join(", ", numbers), string.Join(", ", words) }.Where(one => one != ""))
        {
            _text.Line($"reserved {list};");
        }
    }

    private void PrintEnum(string scope, EnumDescriptorProto type)
    {
        _text.Open($"{Modifier(type.Visibility)}enum {type.Name}");
        PrintOptions(scope, type.Options);
        PrintReserved(type.ReservedRanges.Select(range => (range.Start, range.End)), type.ReservedNames, int.MaxValue);
        _text.Gap();

        // The first value is the default.
        foreach (var value in Sorted(type.Values.Skip(1), value => value.Number).Prepend(type.Values[0]))
        {
            _text.Line($"{value.Name} = {value.Number}{Brackets(_options.Print(scope, value.Options))};");
        }

        _text.Close();
    }

    private void PrintService(ServiceDescriptorProto service)
    {
        var scope = _file.Package;
        _text.Open($"service {service.Name}");
        PrintOptions(scope, service.Options);
        foreach (var method in service.Methods)
        {
            var input = (method.ClientStreaming ? "stream " : "") + QualifiedName(scope, method.InputType);
            var output = (method.ServerStreaming ? "stream " : "") + QualifiedName(scope, method.OutputType);
            var header = $"rpc {method.Name}({input}) returns ({output})";
            if (_options.Print(scope, method.Options).Count == 0)
            {
                _text.Line(header + ";");
                continue;
            }

            _text.Open(header);
            PrintOptions(scope, method.Options);
            _text.Close();
        }

        _text.Close();
    }

    /// <summary>The shortest unambiguous name for a type of this package, and the full name for others.</summary>
    private string TypeName(string scope, FieldDescriptorProto field)
    {
        if (field.TypeName.Length == 0)
        {
            return Scalars.Keyword(field.type);
        }

        var fullName = field.TypeName[1..];
        var relative = Names.Scopes(scope)
            .TakeWhile(outer => outer.Length >= _file.Package.Length)
            .Where(outer => outer.Length == 0 || fullName.StartsWith(outer + ".", StringComparison.Ordinal))
            .Select(outer => fullName[outer.Length..].TrimStart('.'));
        return relative.Append(fullName).FirstOrDefault(name => IsUsable(scope, name, fullName)) ?? field.TypeName;
    }

    /// <summary>For places where a field or method of the same name would hide a simple name.</summary>
    private string QualifiedName(string scope, string rooted) =>
        rooted.LastIndexOf('.') > 0 && IsUsable(scope, rooted[1..], rooted[1..]) ? rooted[1..] : rooted;

    private bool IsUsable(string scope, string name, string fullName) =>
        !Keywords.Contains(name.Split('.')[0]) && types.Means(scope, name, fullName);
}
