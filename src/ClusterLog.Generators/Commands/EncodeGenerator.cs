using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ClusterLog.Generators.Commands;

/// <summary>
/// Implements <c>Encode()</c> for each <c>[Command]</c> whose interface declares it. Unlike the family's codec, this
/// does not box a struct, and does not make the caller depend on the family's other commands.
/// </summary>
[Generator]
internal sealed class EncodeGenerator : IIncrementalGenerator
{
    private const int DefaultCapacity = 24;

    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        var files = context.SyntaxProvider.ForAttributeWithMetadataName(
            $"{Symbols.AttributeNamespace}.CommandAttribute",
            static (node, _) => node is TypeDeclarationSyntax,
            static (target, _) => Emit((INamedTypeSymbol)target.TargetSymbol, target.Attributes));
        context.RegisterSourceOutput(files, static (output, file) => file?.AddTo(output));
    }

    private static GeneratedFile? Emit(INamedTypeSymbol command, IReadOnlyList<AttributeData> kinds)
    {
        // With several kinds there is no method, and the compiler reports the unimplemented interface.
        if (command.AllInterfaces.All(static type => type.GetMembers("Encode").IsEmpty)
            || kinds.Count != 1
            || kinds[0].ConstructorArguments.FirstOrDefault().Value is not int kind)
        {
            return null;
        }

        return GeneratedFile.For(command, "Encode", () =>
        {
            var code = CodeWriter.ForType(command);
            var capacity = kinds[0].Named<int?>("Capacity") ?? DefaultCapacity;
            code.Open("public System.ReadOnlyMemory<byte> Encode()");
            code.Line($"var output = new ArrayBufferWriter<byte>({capacity});");
            code.Line("var writer = new WireWriter(output);");
            code.Line("writer.WriteArrayHeader(1 + CountFields());");
            code.Line($"writer.Write({kind});");
            code.Line("WriteFields(ref writer);");
            code.Line("writer.Flush();");
            code.Line("return output.WrittenMemory;");
            return code.ToString();
        });
    }
}
