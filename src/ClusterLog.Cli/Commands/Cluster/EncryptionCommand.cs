using System.CommandLine;
using System.Text;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog encryption status`.</summary>
internal static class EncryptionCommand
{
    public static Command Create(CliHost host)
    {
        var status = new CliCommand(
            "status",
            "Show what is still in plaintext or under an old key",
            new("Print brokers, topics and the next steps", "clusterlog encryption status"),
            new("In a script", "clusterlog encryption status -o json | jq .state"))
        {
            Details = "Exits with 0 only if all disks and tiered objects are under the current keys. "
                + "A broker that is unreachable or too old counts as unknown. For backups, see backup list.",
        };
        status.SetAction((parse, token) => RunAsync(new(host, parse), token));
        return new CliCommand(
            "encryption",
            "Check encryption at rest",
            new("Show what is left to convert", "clusterlog encryption status"),
            new("Print JSON", "clusterlog encryption status -o json"))
        {
            status,
        };
    }

    private static async Task<int> RunAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var client = context.CreateClient();
        var status = await client.Admin.DescribeEncryptionAsync(cancellationToken);
        var json = ToJson(status);
        var text = context.Format == OutputFormat.Json ? CliJson.Write(json) : Describe(json, context);
        await context.Console.WriteAsync(text, cancellationToken);
        return status.State == EncryptionState.Current ? ExitCode.Success : ExitCode.Failed;
    }

    private static EncryptionStatusJson ToJson(EncryptionStatus status) => new(
        NameOf(status.State),
        [
            .. status.Brokers.Select(static broker => new BrokerEncryptionJson(
                broker.Id,
                NameOf(broker.State),
                broker.MasterKeyId,
                broker.Directories.ToDictionary(static one => one.Key, static one => NameOf(one.Value)),
                broker.Error)),
        ],
        [
            .. status.Topics.Select(static topic => new TopicEncryptionJson(
                topic.Name,
                NameOf(topic.Disks),
                topic.Objects is { } objects ? NameOf(objects) : null,
                topic.PlaintextObjects,
                topic.OldKeyObjects,
                topic.BytesToRewrite)),
        ],
        status.NextSteps);

    private static string Describe(EncryptionStatusJson status, CommandContext context)
    {
        var text = new StringBuilder();
        var brokers = new TextTable("BROKER", "MASTER KEY", "DISKS");
        foreach (var broker in status.Brokers)
        {
            brokers.Add($"{broker.Id}", PrintableText.Escape(broker.MasterKeyId ?? "-"), broker.State);
        }

        brokers.AppendTo(text, context.Console.Palette);
        var topics = new TextTable("TOPIC", "DISKS", "OBJECTS", "PLAINTEXT", "OLD KEY", "TO REWRITE");
        foreach (var topic in status.Topics)
        {
            topics.Add(
                PrintableText.Escape(topic.Name ?? "(hidden)"),
                topic.Disks,
                topic.Objects ?? "-",
                $"{topic.PlaintextObjects}",
                $"{topic.OldKeyObjects}",
                HumanFormat.Bytes(topic.BytesToRewrite));
        }

        if (status.Topics.Count > 0)
        {
            topics.AppendTo(text.Append('\n'), context.Console.Palette);
        }

        var steps = status.NextSteps.DefaultIfEmpty("All disks and tiered objects are under the current keys.");
        return text.Append('\n').AppendJoin('\n', steps.Select(static step => PrintableText.Escape(step)))
            .Append('\n').ToString();
    }

    private static string NameOf(EncryptionState state) => state switch
    {
        EncryptionState.Current => "current",
        EncryptionState.OldKey => "old-key",
        EncryptionState.Plaintext => "plaintext",
        _ => "unknown",
    };
}
