using System.CommandLine;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog schema`, and the parameters that its subcommands share.</summary>
internal static class SchemaCommand
{
    public static Command Create(CliHost host) => new CliCommand(
        "schema",
        "Register, check and inspect Avro, Protobuf and JSON schemas",
        new("Register a topic's schema", "clusterlog schema register orders-value order.avsc"),
        new("Fail a build on a breaking change", "clusterlog schema check orders-value order.avsc"))
    {
        SchemaListCommands.List(host),
        SchemaListCommands.Versions(host),
        SchemaShowCommands.Describe(host),
        SchemaShowCommands.Get(host),
        SchemaShowCommands.Diff(host),
        SchemaFileCommands.Register(host),
        SchemaFileCommands.Check(host),
        SchemaSettingCommands.Config(host),
        SchemaSettingCommands.Mode(host),
        SchemaDeleteCommand.Create(host),
    };

    public static Argument<string> Subject() =>
        new("SUBJECT") { Description = "Subject name, such as orders-value", HelpName = "SUBJECT" };

    public static Argument<string?> OptionalSubject(string description) =>
        new("SUBJECT") { Description = description, HelpName = "SUBJECT", Arity = ArgumentArity.ZeroOrOne };

    /// <summary>An option that takes Confluent's name of a format, level or mode.</summary>
    public static Option<T?> Word<T>(string name, string helpName, string description)
        where T : struct, Enum
    {
        var words = Array.ConvertAll(SchemaWords.All<T>(), static word => word.ToLowerInvariant());
        var list = string.Join(", ", words);
        var option = Options.Create(
            name,
            helpName,
            $"{description}: {list}",
            $"one of {list}",
            static (string text, out T? value) => (value = SchemaWords.Find<T>(text)) is not null);
        option.CompletionSources.Clear();
        option.CompletionSources.Add(words);
        return option;
    }
}
