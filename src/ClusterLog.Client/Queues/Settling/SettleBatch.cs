using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Queues;

/// <summary>
/// Records of one partition, as items of requests until each has its answer. Adjacent ones of one lease are one item. Where that is refused,
/// each is asked about by itself, so that only those are refused that have to be. One thread at a time.
/// </summary>
internal sealed class SettleBatch(IEnumerable<SettlingRecord> records)
{
    private List<SettlingRecord> _open = [.. records.OrderBy(static record => record.Order)];
    private List<SettledItem> _items = [];
    private bool _isApart;

    /// <summary>Whether any record lacks its answer.</summary>
    public bool IsOpen => _open.Count > 0;

    /// <summary>Those that the broker cannot settle now, and may later: they hold up nothing else.</summary>
    public List<SettlingRecord> Busy { get; } = [];

    /// <summary>The last request has got no answer, and may have been served.</summary>
    public void NoteUnanswered() => _open.ForEach(static record => record.Call.NoteUnanswered());

    /// <summary>The items of the next request.</summary>
    public IReadOnlyList<SettledItem> ToItems()
    {
        _items = [];
        for (var (first, end) = (0, 1); first < _open.Count; first = end++)
        {
            while (!_isApart && end < _open.Count && _open[end].Continues(_open[end - 1]))
            {
                end++;
            }

            _items.Add(_open[first].ToItem() with { Count = end - first });
        }

        return _items;
    }

    /// <summary>Takes the answers to those items.</summary>
    public void Take(SettleResponse response)
    {
        var errors = response.Errors;
        var outdated = 0;
        var rest = new List<SettlingRecord>();
        var next = 0;
        for (var i = 0; i < _items.Count; i++)
        {
            var item = _items[i];
            var records = _open.GetRange(next, item.Count);
            next += item.Count;
            var error = i < errors.Count ? errors[i] : ErrorCode.Internal;
            if (outdated < response.Outdated.Count && response.Outdated[outdated] == i)
            {
                outdated++;
                if (records.Count == 1 || error == ErrorCode.None)
                {
                    records.ForEach(static record => record.Call.NoteOutdated(record.Index));
                }
            }

            if (ErrorCodes.IsTransient(error))
            {
                Busy.AddRange(records);
            }
            else if (error == ErrorCode.LeaseLost && item.Count > 1)
            {
                rest.AddRange(records);
            }
            else
            {
                records.ForEach(record => record.Call.Answer(record.Index, error));
            }
        }

        (_open, _isApart) = (rest, true);
    }

    /// <summary>No more is to be asked.</summary>
    public void Fail(ClusterLogException error)
    {
        _open.Concat(Busy).ToList().ForEach(record => record.Call.Fail(record.Index, error));
        _open = [];
        Busy.Clear();
    }
}
