using ClusterLog.Generators.Records;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ClusterLog.Generators.Commands;

/// <summary>Generates the fields of each <c>[Command]</c> and the codec of each <c>[CommandFamily]</c>.</summary>
[Generator]
internal sealed class CommandGenerator : IIncrementalGenerator
{
    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        var commands = context.SyntaxProvider.ForAttributeWithMetadataName(
            $"{Symbols.AttributeNamespace}.CommandAttribute",
            static (node, _) => node is TypeDeclarationSyntax,
            static (target, _) => EmitFields((INamedTypeSymbol)target.TargetSymbol, target.SemanticModel.Compilation));
        context.RegisterSourceOutput(commands, static (output, file) => file?.AddTo(output));

        var families = context.SyntaxProvider.ForAttributeWithMetadataName(
            $"{Symbols.AttributeNamespace}.CommandFamilyAttribute",
            static (node, _) => node is ClassDeclarationSyntax,
            static (target, _) => EmitCodec((INamedTypeSymbol)target.TargetSymbol, target.Attributes[0]));
        context.RegisterSourceOutput(families, static (output, file) => file.AddTo(output));
    }

    /// <summary>Null if the command has its field methods already: hand-written, or as a wire record.</summary>
    private static GeneratedFile? EmitFields(INamedTypeSymbol command, Compilation compilation)
    {
        if (!command.GetMembers("ReadFields").IsEmpty || command.FindAttribute("WireRecord") is not null)
        {
            return null;
        }

        return GeneratedFile.For(
            command,
            "Codec",
            () => RecordGenerator.Emit(CodeWriter.ForType(command), RecordParser.Parse(command, compilation)));
    }

    private static GeneratedFile EmitCodec(INamedTypeSymbol codec, AttributeData attribute) =>
        GeneratedFile.For(codec, "Family", () => FamilyEmitter.Emit(FamilyParser.Parse(codec, attribute)));
}
