using System.Globalization;
using ClusterLog.Generators.Records;
using ClusterLog.Protocol.Serialization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace ClusterLog.Generators.Tests;

/// <summary>Runs the generators on source text.</summary>
internal static class GeneratorRun
{
    private const string Prelude = """
        using System;
        using System.Collections.Generic;
        using ClusterLog.Protocol.Messages;
        using ClusterLog.Protocol.Serialization;
        namespace Example;

        """;

    private static readonly string[] FrameworkAssemblies =
        ["System.Private.CoreLib", "System.Runtime", "System.Memory", "System.Collections.Immutable"];

    public static MetadataReference[] Framework { get; } =
    [
        .. FrameworkAssemblies.Select(name => MetadataReference.CreateFromFile(
            Path.Combine(Path.GetDirectoryName(typeof(object).Assembly.Location)!, $"{name}.dll"))),
    ];

    private static MetadataReference Protocol { get; } =
        MetadataReference.CreateFromFile(typeof(WireRecordAttribute).Assembly.Location);

    /// <summary>What the generators report, each as "id at code: message".</summary>
    public static string[] Errors(string source)
    {
        var text = Prelude + source;

        // The name gives the source access to the internal attributes.
        var compilation = Compile("ClusterLog.Generators.Tests", [text], [.. Framework, Protocol]);
        var generators = typeof(RecordGenerator).Assembly.GetTypes()
            .Where(type => type.IsDefined(typeof(GeneratorAttribute), inherit: false))
            .Select(type => (IIncrementalGenerator)Activator.CreateInstance(type)!);
        var result = CSharpGeneratorDriver.Create([.. generators]).RunGenerators(compilation).GetRunResult();
        return
        [
            .. from error in result.Diagnostics
               let span = error.Location.SourceSpan
               select $"{error.Id} at {text[span.Start..span.End]}: {error.GetMessage(CultureInfo.InvariantCulture)}",
        ];
    }

    public static CSharpCompilation Compile(string name, IEnumerable<string> sources, MetadataReference[] references) =>
        CSharpCompilation.Create(
            name,
            sources.Select(text => CSharpSyntaxTree.ParseText(text)),
            references,
            new(OutputKind.DynamicallyLinkedLibrary, nullableContextOptions: NullableContextOptions.Enable));
}
