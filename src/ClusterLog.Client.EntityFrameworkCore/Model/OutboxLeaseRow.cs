using System.ComponentModel;

namespace ClusterLog.Client.EntityFrameworkCore.Model;

/// <summary>
/// The single row that says which instance runs the relay. It holds no time, so clocks need not agree.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public class OutboxLeaseRow
{
    /// <summary>Always 1.</summary>
    public int Id { get; set; }

    /// <summary>The relay that holds the lease; null after it was released.</summary>
    public Guid? Owner { get; set; }

    /// <summary>Increases with each renewal and takeover. Brokers see it as the producer epoch.</summary>
    public int Epoch { get; set; }

    /// <summary>The producer id that all holders share; null until the first send.</summary>
    public long? ProducerId { get; set; }
}
