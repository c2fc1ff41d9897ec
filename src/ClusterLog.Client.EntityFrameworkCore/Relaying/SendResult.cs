using ClusterLog.Client.EntityFrameworkCore.Model;
using ClusterLog.Protocol;

namespace ClusterLog.Client.EntityFrameworkCore.Relaying;

/// <summary>What became of some rows. Those that are neither stored nor refused are read again.</summary>
internal sealed class SendResult
{
    private readonly HashSet<long> _blockedKeys = [];

    public List<OutboxRow> Stored { get; } = [];

    /// <summary>At most one row per key, with its error.</summary>
    public List<(OutboxRow Row, string Error)> Refused { get; } = [];

    /// <summary>Set if the partition knew this epoch or a later one.</summary>
    public Fence? Fenced { get; set; }

    public bool IsBlocked(OutboxRow row) => _blockedKeys.Contains(row.OrderingKey);

    /// <summary>Refuses the first row of each key. The others wait behind it.</summary>
    public void Refuse(IEnumerable<OutboxRow> rows, ErrorCode code, string message)
    {
        var error = StoredText.Of($"{code}: {message}", OutboxRow.ErrorLengthMax);
        Refused.AddRange(rows.Where(row => _blockedKeys.Add(row.OrderingKey)).Select(row => (row, error)));
    }
}
