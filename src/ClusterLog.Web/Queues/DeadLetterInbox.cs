using ClusterLog.Client;
using ClusterLog.Client.Administration;
using ClusterLog.Client.Records;
using ClusterLog.Protocol;
using ClusterLog.Web.Records;

namespace ClusterLog.Web.Queues;

/// <summary>Lists the dead letters of a subscription or group, and redrives or purges single ones.</summary>
internal sealed class DeadLetterInbox(ClusterLogClient client, string subscription, string topic)
{
    public const int LettersMax = 1_000;

    private const int ReasonCharsMax = 1_000;

    // A letter whose copy was stored but which could not be removed. Submitting it again must not store a second copy.
    private (ConsumedRecord Letter, ClusterLogException Error)? _halfDone;

    public static string ReasonOf(ConsumedRecord letter) =>
        letter.GetHeader(LetterHeaders.Reason) is { Length: > 0 } reason ? PayloadView.Line(reason, ReasonCharsMax) : "No reason given";

    /// <summary>The first letters that are left. It takes no leases, which would hide them from a concurrent redrive.</summary>
    public async Task<IReadOnlyList<(string Reason, RecordRow Row)>> ListAsync(CancellationToken cancellationToken) =>
        await new RecordDecoder(client.Admin.Schemas)
            .ReadAsync(
                token => client.Admin.ReadDeadLettersAsync(subscription, token).Take(LettersMax), cancellationToken)
            .Select(static letter => (Reason: ReasonOf(letter.Record), Row: RecordRow.OfDecoded(letter)))
            .ToListAsync(cancellationToken);

    /// <summary>Delivers the original again, to this subscription or group only.</summary>
    public Task RedriveAsync(ConsumedRecord letter, CancellationToken cancellationToken) => RedriveOneAsync(letter, new(), cancellationToken);

    /// <summary>Produces a copy with another key, value and headers. The letter is removed only after the copy is stored.</summary>
    public async Task<DeliveryReport> RedriveEditedAsync(ConsumedRecord letter, RecordDraft draft, CancellationToken cancellationToken)
    {
        var edited = await draft.ToRecordAsync(client.Admin.Schemas, topic, cancellationToken);
        DeliveryReport? stored = null;
        var options = new RedriveOptions
        {
            Copies = true,
            EditCopy = copy => copy with { Key = edited.Key, Value = edited.Value, Headers = edited.Headers },
            OnCopied = report => stored = report,
        };
        try
        {
            await RedriveOneAsync(letter, options, cancellationToken);
            return stored!.Value;
        }
        catch (ClusterLogException error) when (stored is { } copy)
        {
            var message = $"The copy is stored at offset {copy.Offset} of {copy.Partition}. Do not redrive this letter again: purge it. "
                + $"Removing it failed: {error.Message}";
            var position = letter with { Key = null, Value = null, Headers = [] };
            _halfDone = (position, new(error.Code, message, error) { IsOutcomeUnknown = true });
            throw _halfDone.Value.Error;
        }
    }

    public async Task PurgeAsync(ConsumedRecord letter, CancellationToken cancellationToken)
    {
        if (await client.Admin.PurgeDeadLettersAsync(subscription, Is(letter), 1, cancellationToken) == 0)
        {
            throw NotWaiting();
        }
    }

    private async Task RedriveOneAsync(ConsumedRecord letter, RedriveOptions options, CancellationToken cancellationToken)
    {
        if (_halfDone is { } earlier && Is(letter)(earlier.Letter))
        {
            throw earlier.Error;
        }

        var result = await client.Admin.RedriveAsync(subscription, options with { Where = Is(letter), RecordsMax = 1 }, cancellationToken);
        if (result.Redriven == 0)
        {
            throw result.Gone == 0 ? NotWaiting()
                : options.Copies ? new ClusterLogException(ErrorCode.UnknownTopic, "The original topic was deleted. The letter stays.")
                : new ClusterLogException(ErrorCode.OffsetOutOfRange, "The original record was deleted. Use Edit to produce a copy of it.");
        }
    }

    private static Func<ConsumedRecord, bool> Is(ConsumedRecord letter) => RedriveOptions.Of(letter).Where;

    private static ClusterLogException NotWaiting() => new(
        ErrorCode.InvalidArgument, "Nothing changed: this letter was already redriven or purged, or another client is holding it.");
}
