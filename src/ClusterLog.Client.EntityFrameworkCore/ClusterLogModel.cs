using ClusterLog.Client.EntityFrameworkCore.Model;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using Microsoft.EntityFrameworkCore;

namespace ClusterLog.Client.EntityFrameworkCore;

/// <summary>
/// Adds the outbox and inbox tables to a model. Call these in <c>OnModelCreating</c>, and add a migration.
/// </summary>
public static class ClusterLogModel
{
    internal const int TextLengthMax = 300;

    /// <summary>Maps the tables <c>ClusterLogOutbox</c> and <c>ClusterLogOutboxLease</c>.</summary>
    /// <param name="schema">The tables' schema; null for the model's default.</param>
    public static ModelBuilder AddClusterLogOutbox(this ModelBuilder model, string? schema = null)
    {
        ArgumentNullException.ThrowIfNull(model);
        var outbox = model.Entity<OutboxRow>().ToTable("ClusterLogOutbox", schema);
        outbox.HasKey(row => row.Id);
        outbox.Property(row => row.Id).ValueGeneratedOnAdd();
        outbox.Property(row => row.Topic).HasMaxLength(ProtocolLimits.TopicNameLengthMax);
        outbox.Property(row => row.MessageId).HasMaxLength(DeliveryAttributes.MessageIdBytesMax);
        outbox.Property(row => row.Error).HasMaxLength(OutboxRow.ErrorLengthMax);
        outbox.HasIndex(row => new { row.IsBlocked, row.OrderingKey });

        var lease = model.Entity<OutboxLeaseRow>().ToTable("ClusterLogOutboxLease", schema);
        lease.HasKey(row => row.Id);
        lease.Property(row => row.Id).ValueGeneratedNever();
        return model;
    }

    /// <summary>Maps the table <c>ClusterLogInbox</c>.</summary>
    /// <param name="schema">The table's schema; null for the model's default.</param>
    public static ModelBuilder AddClusterLogInbox(this ModelBuilder model, string? schema = null)
    {
        ArgumentNullException.ThrowIfNull(model);
        var inbox = model.Entity<InboxRow>().ToTable("ClusterLogInbox", schema);
        inbox.HasKey(row => row.Id);
        inbox.Property(row => row.Id).ValueGeneratedNever();
        inbox.Property(row => row.Consumer).HasMaxLength(TextLengthMax);
        inbox.Property(row => row.MessageId).HasMaxLength(TextLengthMax);
        inbox.HasIndex(row => new { row.Consumer, row.HandledAt });
        return model;
    }

    internal static void Require<TRow>(DbContext context, string method)
    {
        if (context.Model.FindEntityType(typeof(TRow)) is null)
        {
            throw new InvalidOperationException(
                $"Call {method}() in {context.GetType().Name}.OnModelCreating, and add a migration.");
        }
    }
}
