using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Client.Tests.Support;

/// <content>Requests about consumer groups, at the broker that coordinates them all.</content>
internal sealed partial class FakeConnection
{
    private volatile bool _carriesHeartbeats;

    private Task? DispatchGroup(ref WireReader reader, in RequestHeader header)
    {
        var id = header.CorrelationId;
        switch (header.Api)
        {
            case ApiKey.FindCoordinator:
                return FindCoordinatorAsync(id);
            case ApiKey.GroupHeartbeat:
                return BeatAsync(id, Body<GroupHeartbeatRequest>(ref reader, header));
            case ApiKey.LeaveGroup:
                var leave = Body<LeaveGroupRequest>(ref reader, header);
                return CoordinateAsync(id, header.Api, () =>
                {
                    _cluster.FindGroup(leave.Group).Leave(leave.MemberId);
                    return (ErrorCode.None, new LeaveGroupResponse());
                });
            case ApiKey.CommitOffsets:
                var commit = Body<CommitOffsetsRequest>(ref reader, header);
                return CoordinateAsync(id, header.Api, () => _cluster.FindGroup(commit.Group).Commit(commit));
            default:
                return null;
        }
    }

    private Task FindCoordinatorAsync(uint id)
    {
        lock (_cluster.Gate)
        {
            _cluster.CoordinatorLookups++;
            _cluster.SignalChange();
            var leader = _cluster.Brokers.FirstOrDefault(broker => broker.Id == _cluster.CoordinatorId);
            return leader is null
                ? RefuseAsync(id, ErrorCode.LeaderNotAvailable)
                : AnswerAsync(id, new FindCoordinatorResponse(0, 1, leader.Id, _cluster.CoordinatorTerm, "127.0.0.1", leader.Port));
        }
    }

    private async Task BeatAsync(uint id, GroupHeartbeatRequest request)
    {
        _carriesHeartbeats = true;
        _broker.Heartbeats.Enqueue(request);
        _cluster.SignalChange();
        var timeout = Task.Delay(request.WaitMs, _closing.Token);
        while (true)
        {
            var changed = _cluster.Changed;
            var isAnswered = await CoordinateAsync(
                id, ApiKey.GroupHeartbeat, () => _cluster.FindGroup(request.Group).Beat(request, timeout.IsCompleted));
            if (isAnswered)
            {
                return;
            }

            await Task.WhenAny(timeout, changed);
            _closing.Token.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Answers, unless there is nothing to say yet.</summary>
    private async Task<bool> CoordinateAsync<T>(uint id, ApiKey api, Func<(ErrorCode Error, T? Response)> answer)
        where T : class, IWireFields<T>
    {
        var fault = _cluster.GroupFaults.TryPeek(out var next) && next.Api == api && _cluster.GroupFaults.TryDequeue(out _) ? next : null;
        (ErrorCode Error, T? Response) result;
        LeaderHint? hint = null;
        lock (_cluster.Gate)
        {
            if (_cluster.CoordinatorId != _broker.Id)
            {
                result = (ErrorCode.NotLeader, null);
                hint = _cluster.GivesHints && _cluster.Brokers.FirstOrDefault(broker => broker.Id == _cluster.CoordinatorId) is { } leader
                    ? new LeaderHint(leader.Id, _cluster.CoordinatorTerm, "127.0.0.1", leader.Port)
                    : null;
            }
            else
            {
                result = fault is { Applies: false } ? default : answer();
            }
        }

        if (fault is not null)
        {
            // As a connection that breaks: this task must not wait for itself.
            _stream.Socket.Close();
            return true;
        }

        if (result.Error != ErrorCode.None)
        {
            await RefuseAsync(id, result.Error, hint);
        }
        else if (result.Response is { } response)
        {
            await AnswerAsync(id, response);
        }

        return result.Error != ErrorCode.None || result.Response is not null;
    }
}
