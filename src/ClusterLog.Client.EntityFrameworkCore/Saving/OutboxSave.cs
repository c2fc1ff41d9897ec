using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Update;

namespace ClusterLog.Client.EntityFrameworkCore.Saving;

/// <summary>
/// One attempt to save outbox rows. It forces a transaction, since EF Core may see only one statement.
/// </summary>
internal sealed class OutboxSave : IDisposable
{
    private readonly DbContext _context;
    private readonly AutoTransactionBehavior _behavior;

    public OutboxSave(DbContext context)
    {
        (_context, _behavior) = (context, context.Database.AutoTransactionBehavior);
        context.Database.AutoTransactionBehavior = AutoTransactionBehavior.Always;
    }

    public void Complete(IEnumerable<IUpdateEntry> saved)
    {
        CommitSignal.RaiseOnCommit(_context);

        // Tracked rows would pile up in a long-lived context, and clash with ids that are reused after a rollback.
        var entries = saved.Select(static entry => entry.ToEntityEntry()).ToArray();
        _context.SavedChanges += Detach;

        void Detach(object? sender, SavedChangesEventArgs args)
        {
            _context.SavedChanges -= Detach;
            foreach (var entry in entries.Where(static entry => entry.State == EntityState.Unchanged))
            {
                entry.State = EntityState.Detached;
            }
        }
    }

    public void Dispose() => _context.Database.AutoTransactionBehavior = _behavior;
}
