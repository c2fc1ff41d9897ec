using System.CommandLine;
using System.Text;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>`clusterlog transaction list|describe|abort`.</summary>
internal static class TransactionCommand
{
    public static Command Create(CliHost host)
    {
        var id = new Argument<string>("ID") { Description = "The transactional id", HelpName = "ID" };
        var yes = Confirmation.Option();
        var list = new CliCommand(
            "list",
            "List transactional ids, oldest open transaction first",
            new("Print a table", "clusterlog transaction list"),
            new("Print JSON", "clusterlog transaction list -o json"));
        var describe = new CliCommand(
            "describe",
            "Show an id's transaction and its partitions",
            new("Print a table", "clusterlog transaction describe billing-1"),
            new("Print JSON", "clusterlog transaction describe billing-1 -o json")) { id };
        var abort = new CliCommand(
            "abort",
            "Abort an id's open transaction",
            new("Ask for confirmation", "clusterlog transaction abort billing-1"),
            new("In a script", "clusterlog transaction abort billing-1 --yes")) { id, yes };
        abort.Details = "Fails if none is open, or if it commits first. Prints the id's state afterwards.";
        list.Aliases.Add("ls");
        list.SetAction((parse, token) => ListAsync(new(host, parse), token));
        describe.SetAction((parse, token) => DescribeAsync(new(host, parse), parse.GetRequiredValue(id), token));
        abort.SetAction((parse, token) => AbortAsync(new(host, parse), parse.GetRequiredValue(id), parse.GetValue(yes), token));
        return new CliCommand(
            "transaction",
            "Inspect and abort transactions",
            new("Find the transaction that readers wait for", "clusterlog transaction list"),
            new("Abort it", "clusterlog transaction abort billing-1")) { list, describe, abort };
    }

    private static async Task<int> ListAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var client = context.CreateClient();
        var all = await client.Admin.Transactions.ListAsync(cancellationToken);
        var text = context.Format == OutputFormat.Json ? CliJson.Write(new TransactionListJson([.. all.Select(TransactionJson.From)]))
            : all.Count == 0 ? "No transactional ids.\n"
            : ToTable(context, all);
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }

    private static async Task<int> DescribeAsync(CommandContext context, string id, CancellationToken cancellationToken)
    {
        await using var client = context.CreateClient();
        return await PrintAsync(context, await client.Admin.Transactions.DescribeAsync(id, cancellationToken), cancellationToken);
    }

    private static async Task<int> AbortAsync(CommandContext context, string id, bool confirmed, CancellationToken cancellationToken)
    {
        await using var client = context.CreateClient();
        var found = await client.Admin.Transactions.DescribeAsync(id, cancellationToken);
        if (found.Phase != TransactionPhase.Open)
        {
            throw new ClusterLogException(ErrorCode.TransactionNotOpen, $"'{id}' has no open transaction. Its state is {TransactionJson.From(found).State}.");
        }

        var what = $"the transaction of '{PrintableText.Escape(id)}'";
        return await Confirmation.IsGivenAsync(context, confirmed, $"Aborting {what}", $"Abort {what}", "Nothing was aborted.", cancellationToken)
            ? await PrintAsync(
                context, await client.Admin.Transactions.AbortOrFailAsync(found, cancellationToken), cancellationToken)
            : ExitCode.Failed;
    }

    private static async Task<int> PrintAsync(CommandContext context, TransactionDescription one, CancellationToken cancellationToken)
    {
        var text = context.Format == OutputFormat.Json
            ? CliJson.Write(TransactionJson.From(one))
            : ToTable(context, [one]) + (one.Participants.Count == 0 ? "" : $"\nParticipants: {string.Join(", ", one.Participants)}\n");
        await context.Console.WriteAsync(text, cancellationToken);
        return ExitCode.Success;
    }

    private static string ToTable(CommandContext context, IReadOnlyList<TransactionDescription> all)
    {
        var (table, text) = (new TextTable("ID", "STATE", "AGE", "TIMEOUT", "PARTICIPANTS", "PRODUCER", "EPOCH"), new StringBuilder());
        foreach (var one in all)
        {
            table.Add(
                one.Id, TransactionJson.From(one).State, one.Age is { } age ? HumanFormat.Duration(age) : "-",
                HumanFormat.Duration(one.Timeout), $"{one.Participants.Count}", $"{one.ProducerId}", $"{one.Epoch}");
        }

        table.AppendTo(text, context.Console.Palette);
        return text.ToString();
    }
}
