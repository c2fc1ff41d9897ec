using Microsoft.CodeAnalysis;

namespace ClusterLog.Generators.KafkaCodecs;

/// <summary>Writes a Read and a Write method for each record and array type, named by the type's id.</summary>
internal sealed class KafkaCodecEmitter(CodeWriter code)
{
    /// <summary>By type name. {0} is the reader or writer, and {1} the value.</summary>
    private static readonly Dictionary<string, (string Read, string Write)> Primitives = new()
    {
        ["Boolean"] = ("{0}.ReadInt8() != 0", "{0}.Write((sbyte)({1} ? 1 : 0))"),
        ["SByte"] = ("{0}.ReadInt8()", "{0}.Write({1})"),
        ["Int16"] = ("{0}.ReadInt16()", "{0}.Write({1})"),
        ["Int32"] = ("{0}.ReadInt32()", "{0}.Write({1})"),
        ["Int64"] = ("{0}.ReadInt64()", "{0}.Write({1})"),
        ["Double"] = (
            "BitConverter.Int64BitsToDouble({0}.ReadInt64())", "{0}.Write(BitConverter.DoubleToInt64Bits({1}))"),
        ["String"] = ("{0}.ReadString()", "{0}.WriteString({1})"),
        ["Guid"] = ("new Guid({0}.Take(16).Span, bigEndian: true)", "WriteGuid({0}, {1})"),
        ["Byte[]"] = ("{0}.ReadBytes()?.ToArray()", "WriteCopy({0}, {1})"),
        ["ReadOnlyMemory"] = ("{0}.ReadBytes().GetValueOrDefault()", "{0}.WriteBytes({1})"),
        ["RecordSet"] = ("new RecordSet({0}.ReadBytes().GetValueOrDefault())", "{1}.Write({0})"),
    };

    private readonly Dictionary<ITypeSymbol, int> _ids = new(SymbolEqualityComparer.Default);
    private readonly Queue<ITypeSymbol> _pending = new();

    public int IdOf(ITypeSymbol type)
    {
        if (!_ids.TryGetValue(type, out var id))
        {
            id = _ids.Count;
            _ids.Add(type, id);
            _pending.Enqueue(type);
        }

        return id;
    }

    public void EmitAll()
    {
        while (_pending.Count > 0)
        {
            var type = _pending.Dequeue();
            var element = (type as IArrayTypeSymbol)?.ElementType;
            code.Open($"static {KafkaField.NameOf(type)} Read{IdOf(type)}(ref KafkaReader reader)");
            if (element is null)
            {
                EmitRecordReader(FieldsOf(type));
            }
            else
            {
                EmitArrayReader(element);
            }

            code.Close();
            code.Open($"static void Write{IdOf(type)}(KafkaWriter writer, {KafkaField.NameOf(type)} value)");
            if (element is null)
            {
                EmitRecordWriter(FieldsOf(type));
            }
            else
            {
                code.Line("writer.WriteCount(value?.Length ?? -1);");
                code.Line($"foreach (var item in value ?? []) {Write(element, "writer", "item")}");
            }

            code.Close();
        }
    }

    private static KafkaField[] FieldsOf(ITypeSymbol record) =>
    [
        .. ((INamedTypeSymbol)record).InstanceConstructors.Where(static one => !one.IsImplicitlyDeclared).Take(1)
            .SelectMany(static one => one.Parameters)
            .Select(static one => new KafkaField(one)),
    ];

    private static string KeyOf(ITypeSymbol type) =>
        type is IArrayTypeSymbol array ? $"{array.ElementType.Name}[]" : type.Name;

    private void EmitArrayReader(ITypeSymbol element)
    {
        code.Line("var count = reader.ReadCount();");
        code.Line("if (count <= 0) return count < 0 ? null : [];");
        code.Line($"var items = new {KafkaField.NameOf(element)}[count];");
        code.Line("reader.Depth++;");
        code.Line($"for (var i = 0; i < count; i++) items[i] = {ReadRequired(element, "an array element")};");
        code.Line("reader.Depth--;");
        code.Line("return items;");
    }

    private void EmitRecordReader(KafkaField[] fields)
    {
        foreach (var one in fields)
        {
            code.Line($"{KafkaField.NameOf(one.Type)} {one.Local} = {one.Default};");
            if (one.Tag is null)
            {
                var value = one.IsNullable ? Read(one.Type, "reader", true) : ReadRequired(one.Type, one.Name);
                code.Line($"if ({one.IsIn("reader")}) {one.Local} = {value};");
            }
        }

        var tagged = Array.FindAll(fields, static one => one.Tag is not null);
        if (tagged.Length == 0)
        {
            code.Line("reader.SkipTags();");
        }
        else
        {
            code.Open("for (var left = reader.IsFlexible ? reader.ReadUnsigned() : 0; left > 0; left--)");
            code.Line("var tag = reader.ReadUnsigned();");
            code.Line("var content = new KafkaReader(reader.Take((long)reader.ReadUnsigned()), reader.Version, true);");
            foreach (var one in tagged)
            {
                var fallback = one.Type.IsReferenceType ? $" ?? {one.Default}" : "";
                code.Line($"if (tag == {one.Tag} && {one.IsIn("reader")})");
                code.Line($"    {one.Local} = ({Read(one.Type, "content", one.IsNullable)}){fallback};");
            }

            code.Close();
        }

        code.Line($"return new({string.Join(", ", fields.Select(static one => one.Local))});");
    }

    private void EmitRecordWriter(KafkaField[] fields)
    {
        foreach (var one in fields.Where(static one => one.Tag is null))
        {
            code.Line($"if ({one.IsIn("writer")}) {Write(one.Type, "writer", $"value.{one.Name}", one.IsNullable)}");
        }

        var tagged = Array.FindAll(fields, static one => one.Tag is not null);
        code.Line("if (!writer.IsFlexible) return;");
        code.Line($"writer.WriteUnsigned(0UL{string.Concat(tagged.Select(one => $" + ({IsSet(one)} ? 1U : 0U)"))});");
        foreach (var one in tagged)
        {
            code.Open($"if ({IsSet(one)})");
            code.Line("var bytes = new ArrayBufferWriter<byte>();");
            code.Line("var content = new KafkaWriter(bytes, writer.Version, true);");
            code.Line(Write(one.Type, "content", $"value.{one.Name}", one.IsNullable));
            code.Line($"writer.WriteUnsigned({one.Tag});");
            code.Line("writer.WriteUnsigned((ulong)bytes.WrittenCount);");
            code.Line("writer.WriteRaw(bytes.WrittenSpan);");
            code.Close();
        }

        static string IsSet(KafkaField one) =>
            one.IsIn("writer") + (one.Type.IsReferenceType ? $" && value.{one.Name} is not null" : "");
    }

    private string ReadRequired(ITypeSymbol type, string name) =>
        Read(type, "reader") + (type.IsReferenceType ? $" ?? throw NullField(\"{name}\")" : "");

    private string Read(ITypeSymbol type, string reader, bool isNullable = false)
    {
        if (type is INamedTypeSymbol { EnumUnderlyingType: { } number })
        {
            return $"({KafkaField.NameOf(type)}){Read(number, reader)}";
        }

        if (Primitives.TryGetValue(KeyOf(type), out var primitive))
        {
            return primitive.Read.Replace("{0}", reader);
        }

        var call = $"Read{IdOf(type)}(ref {reader})";
        return isNullable && type.IsRecord ? $"{reader}.ReadInt8() < 0 ? null : {call}" : call;
    }

    private string Write(ITypeSymbol type, string writer, string value, bool isNullable = false)
    {
        if (type is INamedTypeSymbol { EnumUnderlyingType: { } number })
        {
            return Write(number, writer, $"({number}){value}");
        }

        if (Primitives.TryGetValue(KeyOf(type), out var primitive))
        {
            return primitive.Write.Replace("{0}", writer).Replace("{1}", value) + ";";
        }

        var call = $"Write{IdOf(type)}({writer}, {value});";
        return isNullable && type.IsRecord ? $"if (WritePresence({writer}, {value})) {call}" : call;
    }
}
