using ClusterLog.Protocol;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Client.Tests.Support;

/// <content>Requests about consumer groups by those who are no members.</content>
internal sealed partial class FakeConnection
{
    private Task DispatchGroupAdminAsync(ref WireReader reader, in RequestHeader header)
    {
        var id = header.CorrelationId;
        switch (header.Api)
        {
            case ApiKey.ListGroups:
                return AnswerAsync(id, ListGroups());
            case ApiKey.DescribeGroup:
                var described = Body<DescribeGroupRequest>(ref reader, header).Group;
                return CoordinateAsync(id, header.Api, () => _cluster.Groups.TryGetValue(described, out var group)
                    ? (ErrorCode.None, group.Describe())
                    : (ErrorCode.UnknownGroup, null));
            case ApiKey.DeleteGroup:
                var deleted = Body<DeleteGroupRequest>(ref reader, header).Group;
                return CoordinateAsync(id, header.Api, () => (DeleteGroup(deleted), new DeleteGroupResponse()));
            default:
                return DispatchSubscriptionAsync(ref reader, header);
        }
    }

    private ErrorCode DeleteGroup(string name)
    {
        if (_cluster.Groups.GetValueOrDefault(name) is { Members.Count: > 0 })
        {
            return ErrorCode.GroupNotEmpty;
        }

        return _cluster.Groups.Remove(name) ? ErrorCode.None : ErrorCode.UnknownGroup;
    }

    /// <summary>Each coordinator has the groups whose names begin with its letter: a, b, c and so on.</summary>
    private ListGroupsResponse ListGroups()
    {
        ListGroupsResponse response;
        lock (_cluster.Gate)
        {
            _cluster.GroupListings++;
            var leaders = _cluster.CoordinatorLeaders;
            int[] led = [.. Enumerable.Range(0, leaders.Length).Where(coordinator => leaders[coordinator] == _broker.Id)];
            response = new ListGroupsResponse(leaders.Length, led, [.. _cluster.Groups
                .Where(group => led.Contains(group.Key[0] - 'a'))
                .Select(static group => (group.Key, Response: group.Value.Describe()))
                .Select(static group => new ListedGroup(
                    group.Key, group.Response.State, group.Response.Members.Count, group.Response.Epoch, group.Key[0] - 'a'))]);
        }

        _cluster.SignalChange();
        return response;
    }
}
