using System.CommandLine;
using System.Runtime.CompilerServices;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Client.Administration;

namespace ClusterLog.Cli.Commands;

/// <summary>`consume --where`.</summary>
internal static class WhereOption
{
    public static Option<RecordPredicate?> Create(Option group) => new("--where")
    {
        Description = "Print only the records that match a SQL condition on key, value.FIELD and header.NAME",
        HelpName = "CONDITION",
        CustomParser = result =>
        {
            if (result.GetResult(group) is not null)
            {
                result.AddError("--where cannot be combined with --group, which would commit the skipped records.");
            }

            try
            {
                return new RecordPredicate(result.Tokens[0].Value);
            }
            catch (FormatException error)
            {
                result.AddError($"The --where {error.Message}.");
                return null;
            }
        },
    };

    /// <summary>The matching records. Shows progress, until records are printed to the same terminal.</summary>
    public static async IAsyncEnumerable<ConsumedRecord> SearchAsync(
        CommandContext context,
        IAsyncEnumerable<DecodedRecord> records,
        RecordPredicate predicate,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var searched = 0L;
        var found = 0L;
        var progress = new ProgressLine(context.Console, context.Time, () => $"{searched} searched, {found} found");
        try
        {
            await foreach (var record in records.WithCancellation(cancellationToken))
            {
                searched++;
                if (!predicate.Matches(record))
                {
                    continue;
                }

                if (progress is not null && context.Console.IsOutputTerminal)
                {
                    await progress.DisposeAsync();
                    progress = null;
                }

                found++;
                yield return record.Record;
            }
        }
        finally
        {
            await (progress?.DisposeAsync() ?? default);
        }

        if (found == 0 && searched > 0)
        {
            context.Warn("No record matches. Names are case-sensitive, and a JSON field is written as value.NAME.");
        }
    }
}
