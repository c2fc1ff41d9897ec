using ClusterLog.Broker.Services;
using ClusterLog.Broker.Services.Queues;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Kafka.Shares;

/// <summary>Serves ShareFetch and ShareAcknowledge: checks the session, acknowledges, then fetches.</summary>
internal sealed class ShareHandler(ClientServices services)
{
    private const int MemberLengthMax = 36;
    private const int GroupLengthMax = 512;

    private static readonly MemoryShare Budget = new(ShareSessions.BytesMax, BytesMin: 8 << 20);

    private readonly ShareSessions _sessions = new(Budget.Bytes);
    private readonly ShareSettler _settler = new(services);
    private readonly ReceiveService _receiver = new(services);

    public async Task<ShareFetchResponse> FetchAsync(KafkaRequest request, ShareFetchRequest body)
    {
        await Task.Yield();
        var (error, message, results) = await request.CallAsync(ErrorOf, async call =>
        {
            var key = Identify(call, body.Group, body.Member);
            Validate(body);
            var session = body.Epoch == ShareSession.OpeningEpoch ? Open(request, key) : Continue(key, body.Epoch);
            var results = await _settler.AcknowledgeAsync(request, session, body.Topics, body.Renews);
            if (body.Epoch == ShareSession.ClosingEpoch)
            {
                await CloseAsync(request, key);
                return results;
            }

            await UpdateAsync(request, key, session, body);
            if (body.MaxRecords > 0)
            {
                await new ShareFetch(request, session, body, results, _receiver, _settler).RunAsync();
            }

            return results;
        });
        if (error == KafkaError.ShareSessionLimitReached)
        {
            // Clients retry at once.
            await ShareFetch.IdleAsync(request, body.MaxWaitMs, services.Time.GetTimestamp());
        }

        return results?.ToFetchResponse() ?? new(request.ThrottleMs, error, message, 0, [], []);
    }

    public async Task<ShareAcknowledgeResponse> AcknowledgeAsync(KafkaRequest request, ShareAcknowledgeRequest body)
    {
        var (error, message, results) = await request.CallAsync(ErrorOf, async call =>
        {
            var key = Identify(call, body.Group, body.Member);
            var session = body.Epoch != ShareSession.OpeningEpoch
                ? Continue(key, body.Epoch)
                : throw new KafkaErrorException(
                    KafkaError.InvalidShareSessionEpoch, "Only ShareFetch opens a share session.");
            var results = await _settler.AcknowledgeAsync(request, session, body.Topics, body.Renews);
            await (body.Epoch == ShareSession.ClosingEpoch ? CloseAsync(request, key) : Task.CompletedTask);
            return results;
        });
        return results?.ToAcknowledgeResponse() ?? new(request.ThrottleMs, error, message, 0, [], []);
    }

    // Clients keep their session, and count its epoch up, after any error that is not about the session.
    private static KafkaError ErrorOf(ErrorCode code) => code switch
    {
        ErrorCode.AccessDenied => KafkaError.GroupAuthorizationFailed,
        ErrorCode.MetadataNotAvailable => KafkaError.ShareSessionNotFound,
        _ => KafkaError.UnknownServerError,
    };

    private static ShareSessionKey Identify(KafkaCall call, string? group, string? member)
    {
        if (group is not { Length: > 0 and <= GroupLengthMax })
        {
            throw Invalid($"The group id must have 1 to {GroupLengthMax} characters.");
        }

        call.Access.Group(group, AclOperation.Read);
        return member is { Length: > 0 and <= MemberLengthMax }
            ? new(call.Caller.Principal.Name, group, member)
            : throw Invalid($"The member id must have 1 to {MemberLengthMax} characters.");
    }

    private static void Validate(ShareFetchRequest body)
    {
        if (body.Renews && body is not { MaxWaitMs: 0, MinBytes: 0, MaxBytes: 0, MaxRecords: 0 })
        {
            throw Invalid("A ShareFetch that renews locks must set its wait time and all its limits to 0.");
        }

        if (body.Epoch == ShareSession.OpeningEpoch
            && body.Topics.Any(static topic => topic.Partitions.Any(static one => one.Acknowledged.Length > 0)))
        {
            throw Invalid("The request that opens a share session cannot acknowledge records.");
        }
    }

    private static KafkaErrorException Invalid(string message) => new(KafkaError.InvalidRequest, message);

    private ShareSession Open(KafkaRequest request, ShareSessionKey key)
    {
        var (connection, api) = (request.Connection, request.Api);
        connection.Cleanup ??= () => DisconnectAsync(new(connection, Task.CompletedTask) { Api = api });
        return _sessions.Open(key, connection);
    }

    private ShareSession Continue(ShareSessionKey key, int epoch)
    {
        var session = _sessions.Find(key);
        if (epoch != ShareSession.ClosingEpoch)
        {
            session.Advance(epoch);
        }

        session.RemoveExpired(services.Time.GetMilliseconds());
        return session;
    }

    private async Task UpdateAsync(
        KafkaRequest request, ShareSessionKey key, ShareSession session, ShareFetchRequest body)
    {
        session.Update(
            from topic in body.Topics from one in topic.Partitions select new SharePartition(topic.Id, one.Index),
            from topic in body.Forgotten from index in topic.Partitions select new SharePartition(topic.Id, index));
        await _settler.ReleaseMovedAsync(request, session);
        if (!_sessions.TryCharge(key))
        {
            await CloseAsync(request, key);
            throw new KafkaErrorException(
                KafkaError.ShareSessionLimitReached,
                $"A share session can use {ShareSessions.SessionBytesMax} bytes of a broker's memory, and all of them "
                + $"together {Budget.Bytes}.");
        }
    }

    private Task CloseAsync(KafkaRequest request, ShareSessionKey key) => _sessions.Close(key) is { } session
        ? _settler.ReleaseAsync(request, session, "the share consumer closed without acknowledging the record")
        : Task.CompletedTask;

    private Task DisconnectAsync(KafkaRequest request) => Task.WhenAll(_sessions.Disconnect(request.Connection)
        .Select(session => _settler.ReleaseAsync(request, session, "the share consumer disconnected")));
}
