using System.Runtime.CompilerServices;
using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

/// <summary>
/// Receives a subscription's records under a name. A received record is pending: it stays with that name, without a
/// lease and across restarts, until somebody acknowledges or claims it. Holds no resources. Thread safe.
/// </summary>
public sealed class NamedConsumer
{
    private const int PageRecords = 100;

    private readonly PendingCalls _calls;
    private readonly NamedReceiver _receiver;

    internal NamedConsumer(ClusterAccess access, string subscription, string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        (Subscription, Name) = (subscription, name);
        _calls = new PendingCalls(access, subscription);
        _receiver = new NamedReceiver(access, _calls, name);
    }

    /// <summary>The subscription's name.</summary>
    public string Subscription { get; }

    /// <summary>The consumer's name.</summary>
    public string Name { get; }

    internal PendingCalls Calls => _calls;

    /// <summary>Receives records that were not delivered yet. Returns none if the wait ends first.</summary>
    /// <param name="options">The limits and the wait; by default it waits for up to 100 records.</param>
    /// <param name="cancellationToken">
    /// Ends the wait. If records were delivered meanwhile, the call returns them instead of throwing.
    /// </param>
    /// <exception cref="ClusterLogException">
    /// <see cref="ErrorCode.UnknownSubscription"/>; <see cref="ErrorCode.TooManyPending"/>;
    /// <see cref="ErrorCode.InvalidArgument"/>: the name is too long, or the subscription has <c>order=key</c>. After
    /// an error with an unknown outcome, records may be pending that the call did not return.
    /// </exception>
    public Task<IReadOnlyList<PendingRecord>> ReceiveAsync(
        NamedReceiveOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new NamedReceiveOptions();
        options.Validate();
        return _receiver.ReceiveAsync(options, cancellationToken);
    }

    /// <summary>Acknowledges records, whoever holds them. Returns how many of them were pending.</summary>
    /// <param name="records">Records of any of the subscription's partitions.</param>
    /// <param name="cancellationToken">Cancels the wait; the records may still be acknowledged.</param>
    public async Task<long> AckAsync(IEnumerable<PendingRecord> records, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(records);
        var acks = records
            .GroupBy(static record => record.Partition, static record => record.Offset)
            .Select(offsets => _calls.AckAsync(offsets.Key, offsets, cancellationToken));
        return (await Task.WhenAll(acks).ConfigureAwait(false)).Sum();
    }

    /// <summary>
    /// Delivers this consumer's pending records of all partitions again, as after a restart. Records that are gone
    /// are included without content, and stay pending until they are acknowledged.
    /// </summary>
    public async IAsyncEnumerable<PendingRecord> ReadAllPendingAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        foreach (var partition in await _calls.FindPartitionsAsync(cancellationToken).ConfigureAwait(false))
        {
            var from = Offset.Zero;
            while (await ReadPendingAsync(partition, from, PageRecords, cancellationToken).ConfigureAwait(false)
                is [.., var last] page)
            {
                from = last.Offset + 1;
                foreach (var record in page)
                {
                    yield return record;
                }
            }
        }
    }

    /// <summary>
    /// Delivers this consumer's pending records of one partition again, by offset. That raises their delivery counts
    /// and resets their idle times. Records that are gone are included without content.
    /// </summary>
    /// <param name="partition">The partition.</param>
    /// <param name="from">The lowest offset.</param>
    /// <param name="recordsMax">The maximum number of records; capped at 10,000 and at about 16 MiB.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<IReadOnlyList<PendingRecord>> ReadPendingAsync(
        TopicPartition partition, Offset from, int recordsMax, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(recordsMax, 1);
        var claim = new PendingClaim(ClaimKind.Own, Name, [], Math.Max(0, from.Value), recordsMax);
        var (records, _) = await _calls.ClaimAsync(partition, claim, cancellationToken).ConfigureAwait(false);
        return records;
    }

    /// <summary>
    /// Takes over pending records by offset, and returns those that it got, in the given order. Records that are gone
    /// stop being pending, and are not returned.
    /// </summary>
    /// <param name="partition">The partition.</param>
    /// <param name="offsets">At most 10,000 offsets.</param>
    /// <param name="options">The minimum idle time, and what the claim sets.</param>
    /// <param name="cancellationToken">Cancels the wait; the records may still be claimed.</param>
    public async Task<IReadOnlyList<PendingRecord>> ClaimAsync(
        TopicPartition partition,
        IEnumerable<Offset> offsets,
        ClaimOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(offsets);
        options ??= new ClaimOptions();
        ArgumentOutOfRangeException.ThrowIfNegative(options.Deliveries ?? 0, nameof(options));
        long[] values = [.. PendingCalls.ValuesOf(offsets)];
        ArgumentOutOfRangeException.ThrowIfGreaterThan(
            values.Length, PendingLimits.RecordsPerRequestMax, nameof(offsets));
        var claim = new PendingClaim(ClaimKind.Offsets, Name, values, 0, 1)
        {
            IdleMinMs = PendingCalls.ToMilliseconds(options.IdleMin),
            OffsetsOnly = options.OffsetsOnly,
            IdleMs = PendingCalls.ToMilliseconds(options.Idle),
            DeliveredAtMs = options.DeliveredAt is { } at ? Math.Max(0, at.ToUnixTimeMilliseconds()) : -1,
            Deliveries = options.Deliveries ?? -1,
            Forces = options.Force,
            AdvanceTo = Math.Max(0, options.AdvanceTo?.Value ?? 0),
        };
        var (records, _) = await _calls.ClaimAsync(partition, claim, cancellationToken).ConfigureAwait(false);
        return records.FindAll(static record => !record.IsGone);
    }

    /// <summary>
    /// Takes over the records of all partitions that have been pending for some time, such as those of a consumer that
    /// has crashed. Records that are gone stop being pending, and are not returned.
    /// </summary>
    /// <param name="idleMin">The minimum time since a record's last delivery.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async IAsyncEnumerable<PendingRecord> ClaimIdleAsync(
        TimeSpan idleMin, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var partitions = await _calls.FindPartitionsAsync(cancellationToken).ConfigureAwait(false);
        var claimed = ClaimIdleInAsync(partitions, idleMin, offsetsOnly: false, cancellationToken);
        await foreach (var record in claimed.ConfigureAwait(false))
        {
            yield return record;
        }
    }

    /// <summary>One step of <see cref="ClaimIdleAsync"/> in one partition, with a cursor for the next.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="idleMin">The minimum time since a record's last delivery.</param>
    /// <param name="options">The cursor and the limit.</param>
    /// <param name="cancellationToken">Cancels the wait; records may still be claimed.</param>
    public async Task<ClaimScan> ScanAndClaimAsync(
        TopicPartition partition,
        TimeSpan idleMin,
        ClaimScanOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        options ??= new ClaimScanOptions();
        ArgumentOutOfRangeException.ThrowIfLessThan(options.RecordsMax, 1, nameof(options));
        var claim = new PendingClaim(ClaimKind.Scan, Name, [], Math.Max(0, options.From.Value), options.RecordsMax)
        {
            IdleMinMs = PendingCalls.ToMilliseconds(idleMin),
            OffsetsOnly = options.OffsetsOnly,
        };
        var (records, next) = await _calls.ClaimAsync(partition, claim, cancellationToken).ConfigureAwait(false);
        return new ClaimScan(
            records.FindAll(static record => !record.IsGone),
            [.. records.Where(static record => record.IsGone).Select(static record => record.Offset)],
            next < 0 ? null : new Offset(next));
    }

    internal async IAsyncEnumerable<PendingRecord> ClaimIdleInAsync(
        TopicPartition[] partitions,
        TimeSpan idleMin,
        bool offsetsOnly,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var partition in partitions)
        {
            for (Offset? next = Offset.Zero; next is { } from;)
            {
                var options = new ClaimScanOptions { From = from, RecordsMax = PageRecords, OffsetsOnly = offsetsOnly };
                var scan = await ScanAndClaimAsync(partition, idleMin, options, cancellationToken)
                    .ConfigureAwait(false);
                next = scan.Next;
                foreach (var record in scan.Claimed)
                {
                    yield return record;
                }
            }
        }
    }
}
