using ClusterLog.Client.Consuming;

namespace ClusterLog.Client.Groups;

/// <summary>
/// Reads what is fetched for a group's consumer record by record. Keeps its place from one enumeration to the next, also where a wait
/// is cancelled. One caller at a time.
/// </summary>
internal sealed class GroupReader(FetchLoop fetching, GroupAssignment assignment, CommitAhead commitAhead, string group)
{
    private readonly BatchDecoder _decoder = new(group);
    private FetchedSet? _next;
    private FetchedSet? _set;

    // Invariant: what lies before number _record of batch _batch of _set has been taken; _count records are decoded of that batch.
    private int _batch;
    private int _record;
    private int _count;

    /// <summary>What the next record was fetched for.</summary>
    public PartitionCursor Cursor => _set!.Batches[_batch].Cursor;

    /// <summary>Waits until there is a record to take. False when the fetching has ended in order.</summary>
    public async ValueTask<bool> WaitAsync(CancellationToken cancellationToken)
    {
        while (!TryFind())
        {
            if (_next is null)
            {
                if (!await fetching.Sets.WaitToReadAsync(cancellationToken).ConfigureAwait(false))
                {
                    return false;
                }

                if (!fetching.Sets.TryRead(out _next))
                {
                    continue;
                }

                fetching.Begin(_next);
            }

            await commitAhead.CommitAsync(_next.Batches, cancellationToken).ConfigureAwait(false);
            (_set, _batch, _record, _count, _next) = (_next, -1, 0, 0, null);
        }

        return true;
    }

    /// <summary>Takes the record that was waited for.</summary>
    public ConsumedRecord Take() => _decoder.Records[_record++];

    private bool TryFind()
    {
        while (_set is { } set)
        {
            if (_batch >= 0)
            {
                if (_record < _count && !Cursor.IsRemoved)
                {
                    return true;
                }

                assignment.Find(Cursor.Id)?.Reach(Cursor, set.Batches[_batch].Next);
            }

            if (++_batch == set.Batches.Count)
            {
                _decoder.Clear();
                _set = null;
                return false;
            }

            (_record, _count) = (0, Cursor.IsRemoved ? 0 : _decoder.Decode(set.Batches[_batch]));
        }

        return false;
    }
}
