using ClusterLog.Client.EntityFrameworkCore.Model;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.EntityFrameworkCore.Update;

namespace ClusterLog.Client.EntityFrameworkCore.Saving;

/// <summary>Orders the statements of <c>SaveChanges</c> so that outbox rows get their ids in the right order.</summary>
/// <remarks>
/// Outbox rows are inserted after all other changes. A transaction that waits for another's row lock therefore gets
/// higher ids. Rows with the same key go in separate batches, because a multi-row insert may assign ids in any order.
/// </remarks>
internal sealed class OutboxDatabase(DatabaseDependencies dependencies, RelationalDatabaseDependencies relational)
    : RelationalDatabase(dependencies, relational)
{
    public override int SaveChanges(IList<IUpdateEntry> entries)
    {
        if (!entries.Any(IsNewRow))
        {
            return base.SaveChanges(entries);
        }

        using var save = new OutboxSave(entries[0].Context);
        var written = RelationalDependencies.BatchExecutor.Execute(Batch(entries), RelationalDependencies.Connection);
        save.Complete(entries.Where(IsNewRow));
        return written;
    }

    public override async Task<int> SaveChangesAsync(
        IList<IUpdateEntry> entries, CancellationToken cancellationToken = default)
    {
        if (!entries.Any(IsNewRow))
        {
            return await base.SaveChangesAsync(entries, cancellationToken).ConfigureAwait(false);
        }

        using var save = new OutboxSave(entries[0].Context);
        var written = await RelationalDependencies.BatchExecutor
            .ExecuteAsync(Batch(entries), RelationalDependencies.Connection, cancellationToken).ConfigureAwait(false);
        save.Complete(entries.Where(IsNewRow));
        return written;
    }

    private static bool IsNewRow(IUpdateEntry entry) =>
        entry.EntityState == EntityState.Added && entry.EntityType.ClrType == typeof(OutboxRow);

    private static OutboxRow RowOf(IUpdateEntry entry) => (OutboxRow)entry.ToEntityEntry().Entity;

    private IEnumerable<ModificationCommandBatch> Batch(IList<IUpdateEntry> entries)
    {
        // Step n holds the nth row of each key.
        var steps = entries.Where(IsNewRow)
            .OrderBy(static entry => RowOf(entry).Ordinal)
            .GroupBy(static entry => RowOf(entry).OrderingKey)
            .SelectMany(static key => key.Index())
            .GroupBy(static one => one.Index, static one => one.Item)
            .Prepend(entries.Where(static entry => !IsNewRow(entry)));
        var adapter = Dependencies.UpdateAdapterFactory.Create();
        return steps.SelectMany(step => RelationalDependencies.BatchPreparer.BatchCommands([.. step], adapter));
    }
}
