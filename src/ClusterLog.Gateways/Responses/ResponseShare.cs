using System.Runtime.CompilerServices;
using ClusterLog.Client;
using ClusterLog.Client.Foundation;
using ClusterLog.Client.FrontEnds;
using ClusterLog.Client.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Threads;

namespace ClusterLog.Gateways.Responses;

/// <summary>
/// One response's part of a <see cref="ResponseBudget"/>. The size of a record is only known once it is read, so a read
/// that does not fit is dropped, and repeated when its memory is reserved. A response never waits while it holds
/// memory, so there is no deadlock. Counting is thread safe; one read runs at a time.
/// </summary>
internal sealed class ResponseShare(ResponseBudget budget) : IReadMemory, IDisposable
{
    /// <summary>How long <see cref="RunAsync"/> waits for room. Stalled responses are ended sooner.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(15);

    /// <summary>Ordinary records never add this much at once.</summary>
    private const int LargeStepBytesMin = 8 << 20;

    /// <summary>A repeated read that takes longer, such as for lack of a leader, leaves the room to others.</summary>
    private static readonly TimeSpan ReservationLifetime = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private long _usedBytes;
    private long _reservedBytes;
    private ITimer? _expiry;
    private Func<Task>? _returnLeases;

    /// <summary>Whether a read is being repeated. It must not long poll, because others wait for its memory.</summary>
    public bool HasReservation => Volatile.Read(ref _reservedBytes) > 0;

    public ResponseBudget Budget => budget;

    /// <summary>The caller's <see cref="Sessions.GatewayCaller.BudgetOwner"/>. Set it before the first read.</summary>
    public string Owner { get; set; } = "";

    public long UsedBytes => Volatile.Read(ref _usedBytes);

    public bool IsCounted => UsedBytes > ResponseBudget.FreeBytesMax;

    /// <summary>Whether it holds memory that another response needs.</summary>
    public bool IsInTheWay => IsCounted && budget.IsContended;

    /// <summary>Runs a read, and repeats it whenever it had no room.</summary>
    /// <exception cref="ClusterLogException">TooManyRequests: there was no room for <see cref="WaitMax"/>.</exception>
    public async Task<T> RunAsync<T>(Func<Task<T>> read, CancellationToken cancellationToken)
    {
        long? refusedAt = null;
        while (true)
        {
            long bytes;
            try
            {
                return await read();
            }
            catch (NoRoomException refusal)
            {
                bytes = refusal.TotalBytes;
            }
            finally
            {
                EndReservation();
            }

            var returnLeases = _returnLeases;
            Dispose();
            await (returnLeases?.Invoke() ?? Task.CompletedTask);
            refusedAt ??= budget.Time.GetTimestamp();
            var left = WaitMax - budget.Time.GetElapsedTime(refusedAt.Value);
            if (left <= TimeSpan.Zero || !await ReserveAsync(bytes, left, cancellationToken))
            {
                throw Busy();
            }
        }
    }

    /// <summary>Reads a stream. Whenever it has no room, it waits as long as necessary and opens it again.</summary>
    /// <param name="open">Must start behind the last item that was returned.</param>
    /// <param name="cancellationToken">Ends the stream, also during a wait.</param>
    public async IAsyncEnumerable<T> StreamAsync<T>(
        Func<CancellationToken, IAsyncEnumerable<T>> open, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (true)
        {
            long bytes;
            await using (var items = open(cancellationToken).GetAsyncEnumerator(cancellationToken))
            {
                for (var isFirst = true; ; isFirst = false)
                {
                    try
                    {
                        if (!await items.MoveNextAsync())
                        {
                            yield break;
                        }
                    }
                    catch (NoRoomException refusal)
                    {
                        // After the first item, the rest of the total was for items that have been returned since.
                        bytes = isFirst ? refusal.TotalBytes : refusal.Bytes;
                        break;
                    }
                    finally
                    {
                        EndReservation();
                    }

                    yield return items.Current;
                }
            }

            await ReserveAsync(bytes, Timeout.InfiniteTimeSpan, cancellationToken);
        }
    }

    /// <summary>Call it within <see cref="RunAsync"/> or <see cref="StreamAsync"/>.</summary>
    /// <exception cref="NoRoomException">The read will be repeated.</exception>
    public void Take(long bytes)
    {
        lock (_gate)
        {
            if (!TrySet(_usedBytes + bytes, _reservedBytes))
            {
                throw new NoRoomException(bytes, _usedBytes + bytes);
            }
        }
    }

    /// <summary>
    /// As <see cref="Take"/>, for leased records. Before the read is repeated or refused, they go back to their queue,
    /// which counts as neither a delivery nor a failure.
    /// </summary>
    /// <param name="copies">How often the response has each record in memory.</param>
    public void TakeLeased(ClusterLogClient client, string subscription, List<LeasedRecord> records, int copies = 1)
    {
        var leases = records.ConvertAll(static leased => Receiver.WithoutPayload(leased));
        _returnLeases = () => client.SettleAsync(subscription, [new SettleCall(leases, SettleVerb.Return)]);
        Take(copies * records.Sum(static leased => (long)leased.Record.PayloadBytes));
    }

    /// <summary>Makes room for a response of this size in total. False if there is none.</summary>
    public bool TryHold(long totalBytes)
    {
        lock (_gate)
        {
            return TrySet(Math.Max(_usedBytes, totalBytes), _reservedBytes);
        }
    }

    /// <summary>Counts bytes that are in memory already, whether or not there is room.</summary>
    public void Add(long bytes)
    {
        lock (_gate)
        {
            TrySet(_usedBytes + bytes, _reservedBytes, isForced: true);
        }
    }

    public void Give(long bytes) => Add(-bytes);

    /// <summary>Frees what is held. The share can be used again.</summary>
    public void Dispose()
    {
        EndReservation();
        _returnLeases = null;
        lock (_gate)
        {
            TrySet(usedBytes: 0, reservedBytes: 0);
        }
    }

    private static ClusterLogException Busy() =>
        new(ErrorCode.TooManyRequests, "The broker is sending too many records to other clients.")
        {
            RetryAfter = TimeSpan.FromSeconds(1),
        };

    private async Task<bool> ReserveAsync(long bytes, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (!await budget.TakeAsync(Owner, bytes, timeout, cancellationToken))
        {
            return false;
        }

        lock (_gate)
        {
            // A keep-alive may be counted meanwhile, and the budget has only the larger of the two.
            budget.TryResize(Owner, Math.Min(_usedBytes, bytes), after: 0, isForced: true);
            _reservedBytes = bytes;
            _expiry = budget.Time.CreateTimer(
                _ => EndReservation(), state: null, ReservationLifetime, Timeout.InfiniteTimeSpan);
            return true;
        }
    }

    private void EndReservation()
    {
        if (!HasReservation)
        {
            return;
        }

        lock (_gate)
        {
            _expiry?.Dispose();
            TrySet(_usedBytes, reservedBytes: 0);
        }
    }

    // The budget counts the larger of the two, so what is used comes out of the reservation first.
    private bool TrySet(long usedBytes, long reservedBytes, bool isForced = false)
    {
        var before = Math.Max(_usedBytes, _reservedBytes);
        if (!budget.TryResize(Owner, before, Math.Max(usedBytes, reservedBytes), isForced))
        {
            return false;
        }

        if (usedBytes - _usedBytes > LargeStepBytesMin)
        {
            PoolHeadroom.Raise();
        }

        _usedBytes = usedBytes;
        _reservedBytes = reservedBytes;
        return true;
    }
}
