using System.CommandLine;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog topic create`.</summary>
internal static class TopicCreateCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Create(CliHost host)
    {
        var topic = TopicArgument.New();
        var partitions = Options.Partitions("Number of partitions. Default: the broker's setting");
        var replicas = Options.Integer(
            "--replicas", "Number of replicas of each partition. Default: the broker's setting", 1, 100);
        var config = TopicConfigOption.New();
        var ifNotExists = Existence.IfNotExists("topic");
        var command = new CliCommand(
            "create",
            "Create a topic",
            new("With the broker's defaults", "clusterlog topic create orders"),
            new("6 partitions, each on 3 brokers", "clusterlog topic create orders --partitions 6 --replicas 3"),
            new(
                "Keep at most 64 MiB per partition, for at most a week",
                "clusterlog topic create logs --config retention.bytes=64MiB --config retention.time=7d"))
        {
            topic, partitions, replicas, config, ifNotExists,
        };
        command.Details = TopicConfigOption.Details;
        command.SetAction((parse, cancellationToken) => RunAsync(
            new CommandContext(host, parse),
            parse.GetRequiredValue(topic),
            new CreateTopicOptions
            {
                Partitions = parse.GetValue(partitions) ?? 0,
                Replicas = parse.GetValue(replicas) ?? 0,
                Config = parse.GetValue(config) ?? new Dictionary<string, string>(),
            },
            parse.GetValue(ifNotExists),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        CommandContext context, string name, CreateTopicOptions options, bool ifNotExists, CancellationToken cancellationToken)
    {
        await using var cluster = context.Connect();
        TopicDescription? topic = null;
        var isNew = await Existence.TryAsync(
            async () => topic = await cluster.CreateTopicAsync(name, options, cancellationToken), ErrorCode.TopicAlreadyExists, ifNotExists);
        topic ??= await cluster.DescribeTopicAsync(name, cancellationToken);
        if (!isNew && (Differs(options.Partitions, topic.Partitions.Count) || Differs(options.Replicas, topic.ReplicaCount)))
        {
            context.Warn($"Topic {name} has a different partition or replica count than requested. Use `topic alter` to change it.");
        }

        context.WarnIfEven(name, topic.ReplicaCount);
        var label = context.Console.Palette.Paint(Tone.Strong, topic.Name);
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(TopicJson.From(topic))
            : (isNew ? $"Created topic {label}: " : $"Topic {label} already exists and was not changed: ")
                + $"{HumanFormat.Count(topic.Partitions.Count, "partition")}, "
                + $"{HumanFormat.Count(topic.ReplicaCount, "replica")}.\n";
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }

    private static bool Differs(int requested, int actual) => requested > 0 && requested != actual;
}
