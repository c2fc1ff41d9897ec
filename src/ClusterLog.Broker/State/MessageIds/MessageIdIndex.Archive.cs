using ClusterLog.Broker.State.Machines;

namespace ClusterLog.Broker.State.MessageIds;

/// <content>
/// Ids that memory has no room for. While there are any, every batch of the partition goes by way of the archive and comes back with what
/// that knows of its ids: all of them, so that they stay in their order.
/// </content>
internal sealed partial class MessageIdIndex
{
    // Questions have numbers. An answer from before ids went there last does not know of those: that question is asked again, and so are
    // those behind it, up to this number.
    private long _asked;
    private long _askedAgain;
    private int _asking;
    private int _archivings;
    private int _archiveLife;

    // Whether the next batch that asks has come before all that have asked so far.
    private bool _isAhead;

    // Until when any id there counts.
    private long _archivedUntil;

    /// <summary>Whether a batch can be judged now; where not, the partition gets it again.</summary>
    /// <param name="work">A batch, with ids or without.</param>
    public bool IsLookedUp(IMessageIdWork work)
    {
        if (work.Lookup is { } lookup && lookup.Index == this)
        {
            if (lookup.Life > _archiveLife)
            {
                // It has lost what it had, which is in the log.
                _archiveLife = lookup.Life;
                ReadAgain();
                return true;
            }

            if (lookup.Number > _askedAgain && (lookup.Archivings, lookup.Life) == (_archivings, _archiveLife))
            {
                // It stays with the batch, which may be held, and come again.
                work.Archived = lookup.Places;
                return true;
            }

            _askedAgain = lookup.Number > _askedAgain ? _asked : _askedAgain;
        }
        else if (_asking == 0 && _archivedUntil <= Replica.NowMilliseconds)
        {
            return true;
        }

        if (_isAhead)
        {
            (_askedAgain, _isAhead) = (_asked, false);
        }

        Ask(work);
        return false;
    }

    /// <summary>
    /// Batches that were held come again, up to the next call. They came before those that are on their way to the archive: where one of them
    /// has to ask, those do so again, behind it.
    /// </summary>
    public void ServeHeld(bool isServing) => _isAhead = isServing;

    /// <summary>A batch is back from the archive, whatever becomes of it now.</summary>
    public void OnAnswered() => _asking--;

    /// <summary>Whether a further id can be remembered.</summary>
    public bool HasRoom => _table.Count < Replica.Host().MessageIdsInMemoryMax || _archive is not { IsFull: true };

    private void Ask(IMessageIdWork work)
    {
        _asking++;
        var (number, archivings) = (++_asked, _archivings);
        _archive!.Find(Replica.Group, work.MessageIds ?? [], (places, life) =>
        {
            work.Lookup = new MessageIdLookup(this, number, archivings, life, places);
            Replica.Post(work);
        });
    }

    private void MakeRoom()
    {
        var inMemoryMax = Replica.Host().MessageIdsInMemoryMax;
        if (_table.Count <= inMemoryMax || _archive is not { } archive)
        {
            return;
        }

        _archiveLife = _archivedUntil > Replica.NowMilliseconds ? _archiveLife : archive.Life;
        archive.Add(Replica.Group, _table.TakeOldest(_table.Count - (inMemoryMax / 2)), WindowMs);
        _archivedUntil = Replica.NowMilliseconds + WindowMs;
        _archivings++;
    }
}
