using ClusterLog.Client.EntityFrameworkCore.Saving;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace ClusterLog.Client.EntityFrameworkCore;

/// <summary>Gives a <see cref="DbContext"/> its outbox.</summary>
public static class ClusterLogDbContext
{
    /// <summary>Gets the context's outbox.</summary>
    /// <exception cref="InvalidOperationException">The model has no outbox tables.</exception>
    public static Outbox Outbox(this DbContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        return new Outbox(context);
    }

    /// <summary>
    /// Lets contexts with these options add records to the outbox. Only needed without
    /// <see cref="ClusterLogEntityFramework.AddOutbox"/>: in a process that runs no relay, or for a context that the
    /// container does not create.
    /// </summary>
    public static TBuilder UseClusterLogOutbox<TBuilder>(this TBuilder options)
        where TBuilder : DbContextOptionsBuilder
    {
        ArgumentNullException.ThrowIfNull(options);
        options.ReplaceService<IDatabase, OutboxDatabase>().AddInterceptors(CommitSignal.Interceptor);
        return options;
    }
}
