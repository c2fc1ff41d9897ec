using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ClusterLog.Generators.Records;

/// <summary>Adds a codec to each <c>[WireRecord]</c>.</summary>
[Generator]
internal sealed class RecordGenerator : IIncrementalGenerator
{
    public void Initialize(IncrementalGeneratorInitializationContext context) =>
        Register(context, "WireRecordAttribute", static (type, _) => BeginRecord(type));

    /// <summary>Generates a codec for each type that has the attribute.</summary>
    /// <param name="begin">Opens the partial type, and adds the members that are specific to the attribute.</param>
    public static void Register(
        IncrementalGeneratorInitializationContext context,
        string attribute,
        Func<INamedTypeSymbol, AttributeData, CodeWriter> begin)
    {
        var files = context.SyntaxProvider.ForAttributeWithMetadataName(
            $"{Symbols.AttributeNamespace}.{attribute}",
            static (node, _) => node is TypeDeclarationSyntax,
            (target, _) =>
            {
                var type = (INamedTypeSymbol)target.TargetSymbol;
                var compilation = target.SemanticModel.Compilation;
                return GeneratedFile.For(
                    type,
                    "Codec",
                    () => Emit(begin(type, target.Attributes[0]), RecordParser.Parse(type, compilation)));
            });
        context.RegisterSourceOutput(files, static (output, file) => file.AddTo(output));
    }

    public static string Emit(CodeWriter code, RecordModel record)
    {
        var name = record.Symbol.Name;
        var access = record.Symbol.DeclaredAccessibility == Accessibility.Public ? "internal" : "public";
        code.Line($"{access} static int RequiredFieldCount => {record.RequiredCount};");
        code.Line();
        code.Line($"{access} static {name} Read(ref WireReader reader) =>");
        code.Line("    ReadFields(ref reader, reader.ReadArrayHeader());");
        code.Line();
        code.Open($"{access} static {name} ReadFields(ref WireReader reader, int count)");
        RecordEmitter.Read(code, record);
        code.Close();
        code.Line();
        code.Open($"{access} static void Write(ref WireWriter writer, {name} value)");
        code.Line("writer.WriteArrayHeader(value.CountFields());");
        code.Line("value.WriteFields(ref writer);");
        code.Close();
        code.Line();
        code.Line($"{access} int CountFields() => {RecordEmitter.Count(record, "this")};");
        code.Line();
        code.Open($"{access} void WriteFields(ref WireWriter writer)");
        RecordEmitter.Write(code, record, "this");
        return code.ToString();
    }

    // A public record keeps its codec internal, so it cannot implement the interface.
    private static CodeWriter BeginRecord(INamedTypeSymbol type) => CodeWriter.ForType(
        type, type.DeclaredAccessibility == Accessibility.Public ? null : $"IWireFields<{type.Name}>");
}
