using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace ClusterLog.Generators.Commands;

/// <summary>Writes the codec of a family: dispatch by type for writing, and by kind for reading.</summary>
internal static class FamilyEmitter
{
    public static string Emit(FamilyModel family)
    {
        var code = CodeWriter.ForType(family.Codec);
        var numbers = string.Join(", ", family.Kinds.Select(static kind => kind.Number));
        code.Line("/// <summary>The kinds that this version knows, in ascending order.</summary>");
        code.Line($"public static System.ReadOnlySpan<int> Kinds => [{numbers}];");
        code.Line(EntryPoints(family));
        EmitWrite(code, family);
        EmitRead(code, family);
        if (family.Kinds.Any(static kind => kind.Level > 0))
        {
            EmitGates(code, family);
        }

        return code.ToString();
    }

    private static string EntryPoints(FamilyModel family) => $$"""
        /// <summary>Encodes a command into a new buffer.</summary>
        public static System.ReadOnlyMemory<byte> Encode({{family.Root}} command, int capacity = {{family.Capacity}})
        {
            var output = new ArrayBufferWriter<byte>(capacity);
            var writer = new WireWriter(output);
            Write(ref writer, command);
            writer.Flush();
            return output.WrittenMemory;
        }

        /// <summary>Decodes a command. Returns null and the reason if it is malformed or of an unknown kind.</summary>
        public static {{family.Root}}? Decode(System.ReadOnlyMemory<byte> bytes, out string? error)
        {
            var reader = new WireReader(bytes);
            var command = Read(ref reader);
            error = reader.Error;
            return command;
        }

        /// <summary>Whether the bytes start with a kind that this version does not know.</summary>
        public static bool IsOfALaterVersion(System.ReadOnlyMemory<byte> bytes, out int kind)
        {
            var reader = new WireReader(bytes);
            reader.ReadArrayHeader();
            kind = reader.ReadInt32();
            return reader.Ok && !System.MemoryExtensions.Contains(Kinds, kind);
        }

        /// <summary>Reads a command. Returns null if the reader fails.</summary>
        public static {{family.Root}}? Read(ref WireReader reader)
        {
            var count = reader.ReadArrayHeader();
            return Read(ref reader, reader.ReadInt32(), count);
        }

        private static void WriteHeader(ref WireWriter writer, int kind, int fieldCount)
        {
            writer.WriteArrayHeader(1 + fieldCount);
            writer.Write(kind);
        }
        """;

    private static void EmitWrite(CodeWriter code, FamilyModel family)
    {
        var parameters = $"(ref WireWriter writer, {family.Root} command)";
        code.Line("/// <summary>Writes a command as one array.</summary>");
        code.Open($"public static void Write{parameters}");
        if (!family.Codec.GetMembers("TryWrite").IsEmpty)
        {
            code.Line("if (!TryWrite(ref writer, command)) WriteKind(ref writer, command);");
            code.Close();
            code.Open($"private static void WriteKind{parameters}");
        }

        code.Open("switch (command)");
        foreach (var kind in InMatchOrder(family))
        {
            code.Open($"case {Pattern(kind)} value:");
            code.Line($"WriteHeader(ref writer, {kind.Number}, value.CountFields());");
            code.Line("value.WriteFields(ref writer);");
            code.Line("return;");
            code.Close();
        }

        code.Close();
        code.Line("""throw new System.ArgumentException($"{command.GetType().Name} has no kind.");""");
        code.Close();
    }

    private static void EmitRead(CodeWriter code, FamilyModel family)
    {
        code.Line("/// <summary>Reads what follows the kind in an array of <c>count</c> values.</summary>");
        code.Open($"public static {family.Root}? Read(ref WireReader reader, int kind, int count)");
        code.Line("if (!reader.Ok) return null;");
        code.Open("switch (kind)");
        foreach (var kind in family.Kinds)
        {
            var method = kind.Owner is ITypeSymbol type ? $"{type.FullName()}.ReadFields" : kind.Owner.Name;
            var result = kind.When is null ? "value" : $"value! with {{ {kind.When} = true }}";
            code.Open($"case {kind.Number}:");
            code.Line($"var value = {method}(ref reader, count - 1);");
            code.Line($"return reader.Ok ? {result} : null;");
            code.Close();
        }

        code.Close();
        code.Line($$"""reader.Fail({{Literal(family.Description + " of a known kind")}}, $"kind {kind}");""");
        code.Line("return null;");
        code.Close();
    }

    private static void EmitGates(CodeWriter code, FamilyModel family)
    {
        code.Line("/// <summary>The feature level that a command's kind needs, and what it is needed for.</summary>");
        code.Open($"public static (int Level, string What) Needed({family.Root} command)");
        foreach (var kind in InMatchOrder(family).Where(static kind => kind.Level > 0))
        {
            code.Line($"if (command is {Pattern(kind)}) return ({kind.Level}, {Literal(kind.Feature)});");
        }

        code.Line("return (1, string.Empty);");
        code.Close();
    }

    /// <summary>The kinds that have a type; those with a condition come first.</summary>
    private static IEnumerable<KindModel> InMatchOrder(FamilyModel family) =>
        family.Kinds.Where(static kind => kind.Owner is ITypeSymbol).OrderBy(static kind => kind.When is null);

    private static string Pattern(KindModel kind) =>
        ((ITypeSymbol)kind.Owner).FullName() + (kind.When is null ? "" : $" {{ {kind.When}: true }}");

    private static string Literal(string text) => SymbolDisplay.FormatLiteral(text, quote: true);
}
