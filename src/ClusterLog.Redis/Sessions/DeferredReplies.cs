using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Sessions;

/// <summary>The replies that a connection owes, in order.</summary>
internal sealed class DeferredReplies(RedisSession session)
{
    private readonly List<IDeferredReply> _replies = [];

    public int Count => _replies.Count;

    public IDeferredReply? Last => _replies is [.., var last] ? last : null;

    /// <summary>Changes whenever a batch has finished.</summary>
    public long Batch { get; private set; }

    public void Add(IDeferredReply reply) => _replies.Add(reply);

    /// <summary>Waits for the deferred commands, and adds their replies to <see cref="RedisSession.Reply"/>.</summary>
    public async ValueTask FinishAsync()
    {
        if (Count == 0)
        {
            return;
        }

        session.Outbox.Flush();
        _replies.ForEach(static deferred => deferred.Start());
        foreach (var deferred in _replies)
        {
            try
            {
                await deferred.WriteAsync(session.Reply);
            }
            catch (Exception error) when (session.CanReplyWith(error))
            {
                session.DiscardReply();
                session.WriteError(error);
            }

            session.KeepReply();
        }

        _replies.Clear();
        Batch++;
    }

    /// <summary>Answers the current command with an error, after all earlier ones.</summary>
    public async ValueTask RefuseAsync(Exception error)
    {
        session.DiscardReply();
        await FinishAsync();
        session.WriteError(error);
        session.KeepReply();
        session.IsQuitting |= error is RedisException { IsFatal: true };
    }
}
