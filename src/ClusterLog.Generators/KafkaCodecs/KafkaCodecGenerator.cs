using Microsoft.CodeAnalysis;

namespace ClusterLog.Generators.KafkaCodecs;

/// <summary>Generates the codecs of an assembly's Kafka messages, and of the records that those contain.</summary>
[Generator]
internal sealed class KafkaCodecGenerator : IIncrementalGenerator
{
    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        var files = context.SyntaxProvider.ForAttributeWithMetadataName(
            "ClusterLog.Kafka.Wire.GeneratedCodecsAttribute",
            static (_, _) => true,
            static (target, _) => Emit((INamedTypeSymbol)target.TargetSymbol));
        context.RegisterSourceOutput(files, static (output, text) => output.AddSource("KafkaCodecs.g.cs", text));
    }

    private static string Emit(INamedTypeSymbol host)
    {
        var code = CodeWriter.ForType(host);
        var emitter = new KafkaCodecEmitter(code);
        code.Line("#nullable disable");
        code.Open($"private static {host.Name} Create(System.Type type)");

        // By name, so that only the types that are used get loaded.
        code.Open("switch (type.FullName.Replace('+', '.'))");
        var messages = TypesIn(host.ContainingAssembly.GlobalNamespace).Where(IsMessage).ToList();
        foreach (var message in messages)
        {
            var id = emitter.IdOf(message);
            code.Line($"case \"{message}\": return new(ReadObject{id}, WriteObject{id});");
        }

        code.Line("default: throw new System.ArgumentException($\"{type} is no Kafka message.\");");
        code.Close();
        code.Close();
        foreach (var message in messages)
        {
            var id = emitter.IdOf(message);
            code.Line($"static object ReadObject{id}(ref KafkaReader reader) => Read{id}(ref reader);");
            code.Line($"static void WriteObject{id}(KafkaWriter writer, object value) =>");
            code.Line($"    Write{id}(writer, ({KafkaField.NameOf(message)})value);");
        }

        emitter.EmitAll();
        return code.ToString();
    }

    private static bool IsMessage(INamedTypeSymbol type) => type.IsRecord
        && (type.Name.EndsWith("Request", StringComparison.Ordinal)
            || type.Name.EndsWith("Response", StringComparison.Ordinal)
            || type.GetAttributes().Any(static one => one.AttributeClass?.Name == "KafkaMessageAttribute"));

    private static IEnumerable<INamedTypeSymbol> TypesIn(INamespaceOrTypeSymbol scope) =>
        scope.GetTypeMembers().Concat(scope.GetMembers().OfType<INamespaceOrTypeSymbol>().SelectMany(TypesIn));
}
