using Microsoft.CodeAnalysis;

namespace ClusterLog.Generators.Records;

/// <summary>Chooses the wire format of one field from its C# type and the options of its attribute.</summary>
internal sealed class FieldTypeParser(ISymbol member, AttributeData? options, Compilation compilation)
{
    private const string Bytes = "System.Buffers.ReadOnlySequence<byte>";
    private const string Map =
        "System.Collections.Generic.IReadOnlyList<System.Collections.Generic.KeyValuePair<string, string>>";

    private static readonly string[] TypeOptions = ["Min", "Max", "Defined", "As", "Interned", "ZeroCopy"];

    private static readonly Dictionary<SpecialType, string> IntegerNames = new()
    {
        [SpecialType.System_Byte] = "u8",
        [SpecialType.System_Int16] = "i16",
        [SpecialType.System_Int32] = "int",
        [SpecialType.System_UInt32] = "u32",
        [SpecialType.System_Int64] = "i64",
        [SpecialType.System_UInt64] = "u64",
    };

    private readonly HashSet<string> _usedOptions = [];

    /// <summary>The format of the field. An option that does not apply to its type is an error.</summary>
    public FieldType Parse(ITypeSymbol type)
    {
        var format = options.Named<bool>("Inline") ? Inline(type) : Of(type);
        var unused = TypeOptions.Except(_usedOptions).FirstOrDefault(name => options.Named<object>(name) is not null);
        return unused is null ? format : throw InvalidOption(unused, "it does not apply to this type");
    }

    /// <summary>The format that a <c>[WireCodec]</c> attribute names.</summary>
    /// <param name="earlier">The fields that the codec's methods can take as further parameters.</param>
    public CallType Codec(AttributeData attribute, ITypeSymbol type, IReadOnlyList<Field> earlier)
    {
        var codec = (ITypeSymbol)attribute.ConstructorArguments[0].Value!;
        var (read, write) = (attribute.Named<string>("Read") ?? "Read", attribute.Named<string>("Write") ?? "Write");

        // Generated methods are not visible here. They take no further parameters.
        var reader = codec.GetMembers(read).OfType<IMethodSymbol>().OrderBy(static m => m.Parameters.Length);
        var writer = codec.GetMembers(write).OfType<IMethodSymbol>()
            .Where(m => m.Parameters.Length > 1 && compilation.HasImplicitConversion(type, m.Parameters[1].Type))
            .OrderBy(static m => m.Parameters.Length);
        var readArguments = Arguments(reader.FirstOrDefault()?.Parameters.Skip(1), earlier, Field.Variable);
        var writeArguments = Arguments(writer.FirstOrDefault()?.Parameters.Skip(2), earlier, name => $"{{1}}.{name}");
        var writesItself = codec.GetMembers(write).Any(static method => !method.IsStatic);
        return new(
            attribute.Named<string>("WireName") ?? type.Name,
            $"{codec.FullName()}.{read}(ref reader{readArguments})!",
            writesItself
                ? $"{{0}}.{write}(ref writer)"
                : $"{codec.FullName()}.{write}(ref writer, {{0}}{writeArguments})");
    }

    private FieldType Of(ITypeSymbol type)
    {
        if (type.WithoutNull() is { } value)
        {
            return new NilableType(Of(value), type.FullName());
        }

        if (type.FindAttribute("WireCodec") is { } codec)
        {
            return Codec(codec, type, []);
        }

        return Scalar(type) ?? (type is INamedTypeSymbol named ? Composite(named) : null) ?? throw Unsupported(type);
    }

    private CallType? Scalar(ITypeSymbol type) => type.ToDisplayString() switch
    {
        "bool" => new("bool", "reader.ReadBoolean()", "writer.Write({0})"),
        "double" => new("f64", "reader.ReadDouble()", "writer.Write({0})"),
        "string" when Use<bool>("Interned") => new("str", "reader.ReadName()", "writer.Write({0})"),
        "string" => new("str", "reader.ReadString()", "writer.Write({0})"),
        "System.Guid" => new("id", "WireId.Read(ref reader)", "WireId.Write(ref writer, {0})"),
        "byte[]" => new("bin", "reader.ReadBinary().ToArray()", "writer.WriteBinary({0})"),
        "System.ReadOnlyMemory<byte>" => new("bin", "reader.ReadBinary().ToArray()", "writer.WriteBinary({0}.Span)"),
        Bytes when Use<bool>("ZeroCopy") => new("bin", "reader.ReadBinary()", "writer.WriteBinaryZeroCopy({0})"),
        Bytes => new("bin", "reader.ReadBinary()", "writer.WriteBinary({0})"),
        Map => new("map", "WireMap.Read(ref reader)", "WireMap.Write(ref writer, {0})"),
        _ => Integer(type),
    };

    private FieldType? Composite(INamedTypeSymbol type) => type switch
    {
        { EnumUnderlyingType: { } underlying } => Enum(type, underlying),
        { Name: "IReadOnlyList" or "ImmutableArray", Arity: 1 } =>
            new ListType(Of(type.TypeArguments[0]), type.TypeArguments[0].FullName(), type.IsValueType),
        { IsTupleType: true } => new TupleType([.. type.TupleElements.Select(item => (item.Name, Of(item.Type)))], ""),
        { Name: "KeyValuePair", Arity: 2 } => new TupleType(
            [("Key", Of(type.TypeArguments[0])), ("Value", Of(type.TypeArguments[1]))], $"new {type.FullName()}"),
        _ when type.FindAttribute("WireRecord") is not null => Nested(type),
        _ => Id(type),
    };

    private static CallType Nested(INamedTypeSymbol type) =>
        new(type.Name, $"{type.FullName()}.Read(ref reader)", $"{type.FullName()}.Write(ref writer, {{0}})")
        {
            Definition = type,
        };

    private CallType? Integer(ITypeSymbol type)
    {
        if (!IntegerNames.TryGetValue(type.SpecialType, out var wireName))
        {
            return null;
        }

        var read = $"reader.Read{type.Name}()";
        var (min, max) = (Use<long?>("Min"), Use<long?>("Max"));
        if (min is not null || max is not null)
        {
            var bounds = $"{Bound(min, "MinValue")}, {Bound(max, "MaxValue")}";
            read = $"WireCheck.InRange<{type}>(ref reader, {read}, {bounds}, \"{member.Name.CamelCase()}\")";
        }

        return new(wireName, read, "writer.Write({0})");

        string Bound(long? value, string limit) => value is null ? $"{type}.{limit}" : DefaultValues.Literal(value);
    }

    private CallType? Enum(INamedTypeSymbol type, ITypeSymbol underlying)
    {
        var wireType = Use<ITypeSymbol>("As") ?? underlying;
        if (Integer(wireType) is not { } integer)
        {
            return null;
        }

        var read = $"({type.FullName()}){integer.Read}";
        if (Use<bool>("Defined"))
        {
            read = $"WireCheck.Defined(ref reader, {read}, \"{member.Name.CamelCase()}\")";
        }

        return new(integer.WireName, read, $"writer.Write(({wireType}){{0}})") { Definition = type };
    }

    /// <summary>A struct that wraps one value, such as a log index, is written as that value.</summary>
    private InlineType? Id(INamedTypeSymbol type)
    {
        if (!type.IsValueType || RecordParser.FindConstructor(type) is not { Parameters.Length: 1 } constructor)
        {
            return null;
        }

        var parameter = constructor.Parameters[0];
        var wrapped = RecordParser.FindProperty(type, parameter.Name)!;
        var field = new Field(wrapped, parameter.Name, Of(parameter.Type), null);
        var settable = type.GetMembers().OfType<IPropertySymbol>().Where(static p => p.SetMethod is not null);
        return settable.All(property => property.Name == field.Name) ? new(new(type, [field], false, false)) : null;
    }

    private FieldType Inline(ITypeSymbol type)
    {
        if (type is INamedTypeSymbol { Name: "IReadOnlyList" or "ImmutableArray", Arity: 1 } list)
        {
            return new ListType(Inline(list.TypeArguments[0]), list.TypeArguments[0].FullName(), list.IsValueType);
        }

        if (type is not INamedTypeSymbol named || type.WithoutNull() is not null || Scalar(type) is not null)
        {
            throw InvalidOption("Inline", "only a record that is not nullable can be inlined");
        }

        var record = RecordParser.ParseInline(named, compilation);
        return record.Fields.All(static field => field.Optional is null)
            ? new InlineType(record)
            : throw InvalidOption("Inline", $"'{type.Name}' has optional fields");
    }

    private string Arguments(
        IEnumerable<IParameterSymbol>? parameters, IReadOnlyList<Field> earlier, Func<string, string> valueOf)
    {
        var arguments = "";
        foreach (var parameter in parameters ?? [])
        {
            if (earlier.FirstOrDefault(field => field.Name.CamelCase() == parameter.Name) is { } source)
            {
                arguments += $", @{parameter.Name}: {valueOf(source.Name)}";
            }
            else if (!parameter.IsOptional)
            {
                throw InvalidOption("WireCodec", $"its parameter '{parameter.Name}' is not an earlier field");
            }
        }

        return arguments;
    }

    private T? Use<T>(string option)
    {
        _usedOptions.Add(option);
        return options.Named<T>(option);
    }

    private DeclarationException Unsupported(ITypeSymbol type) =>
        new(Errors.UnsupportedType, member, member.Name, type);

    private DeclarationException InvalidOption(string option, string reason) =>
        new(Errors.InvalidOption, member, member.Name, option, reason);
}
