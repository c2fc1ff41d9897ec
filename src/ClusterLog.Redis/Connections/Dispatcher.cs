using ClusterLog.Redis.Sessions;
using ClusterLog.Redis.Wire;

namespace ClusterLog.Redis.Connections;

/// <summary>
/// Runs a connection's commands in order. Consecutive deferred commands run as one batch, which finishes before any
/// other command starts, so a connection reads its own writes.
/// </summary>
internal sealed class Dispatcher(RedisSession session)
{
    private const int BatchBytesMax = 1 << 20;

    private int _batchBytes;

    public async ValueTask RunAsync(Arguments arguments)
    {
        try
        {
            var command = Admit(arguments);
            if (session.Login.Lease is null && !command.Has(CommandTraits.BeforeLogin))
            {
                await session.Login.AnonymouslyAsync(session.Closing);
            }

            if (!command.Has(CommandTraits.Deferred))
            {
                await FinishDeferredAsync();
            }

            if (command.Has(CommandTraits.Blocks))
            {
                session.Outbox.Flush();
            }

            await command.Handler(session, arguments);
        }
        catch (Exception error) when (IsReply(error))
        {
            await RefuseAsync(error);
        }

        if (session.Deferred.Count == 0)
        {
            session.EndReply();
        }
        else if ((_batchBytes += arguments.Size)
            > (session.Gateway.Budget.IsShort ? MemoryBudget.AllowanceBytes : BatchBytesMax))
        {
            await FinishDeferredAsync();
        }
    }

    /// <summary>Answers the current command with an error.</summary>
    public async ValueTask RefuseAsync(Exception error)
    {
        session.Reply.Truncate(0);
        await FinishDeferredAsync();
        session.Reply.Error(RedisException.ReplyTo(error)!);
        session.EndReply();
        session.IsQuitting |= error is RedisException { IsFatal: true };
    }

    /// <summary>Waits for the deferred commands, and sends their replies.</summary>
    public async ValueTask FinishDeferredAsync()
    {
        if (session.Deferred.Count == 0)
        {
            return;
        }

        session.Outbox.Flush();
        session.Deferred.ForEach(static deferred => deferred.Start());
        foreach (var deferred in session.Deferred)
        {
            var start = session.Reply.Length;
            try
            {
                await deferred.WriteAsync(session.Reply);
            }
            catch (Exception error) when (IsReply(error))
            {
                session.Reply.Truncate(start);
                session.Reply.Error(RedisException.ReplyTo(error)!);
            }
        }

        _batchBytes = 0;
        session.Deferred.Clear();
        session.EndReply();
        session.Outbox.Flush();
    }

    private Command Admit(Arguments arguments)
    {
        // A web page can make a browser post to this port, with commands in the body.
        if (arguments.Is(0, "POST") || arguments.Is(0, "Host:"))
        {
            throw RedisException.Protocol("this is a Redis port, not an HTTP port");
        }

        if (session.Login.IsRevoked)
        {
            throw new RedisException("NOAUTH The login has expired or was revoked.") { IsFatal = true };
        }

        var command = session.LastCommand = session.Gateway.Commands.Find(arguments);
        return !session.IsSubscribedInResp2 || command.Has(CommandTraits.WhileSubscribed)
            ? command
            : throw new RedisException(
                $"ERR Can't execute '{command.Name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET "
                + "are allowed in this context");
    }

    private bool IsReply(Exception error) => !session.IsInsideReply && RedisException.ReplyTo(error) is not null;
}
