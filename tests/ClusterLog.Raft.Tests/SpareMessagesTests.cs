using ClusterLog.Raft.Tests.Cluster;

namespace ClusterLog.Raft.Tests;

public sealed class SpareMessagesTests
{
    private readonly SpareMessages _spares = new();

    [Fact]
    public void GiveBack_Twice_MakesOneSpare()
    {
        RaftMessage[] messages = [Request(), Response()];
        Array.ForEach([.. messages, .. messages], static message => message.GiveBack());
        Assert.Same(messages[0], _spares.Requests.Take());
        Assert.Same(messages[1], _spares.Responses.Take());
        Assert.Null(_spares.Requests.Take());
        Assert.Null(_spares.Responses.Take());
    }

    [Fact]
    public void Copy_OfAMessageThatIsGivenBack_StaysAsItIsAndIsNeverASpare()
    {
        var (request, response) = (Request(), Response());
        var (requestCopy, responseCopy) = (request with { }, response with { });
        Array.ForEach<RaftMessage>([request, response, requestCopy, responseCopy], static message => message.GiveBack());
        Assert.Empty(request.Entries);
        Assert.Equal((SingleCore.Id(2), 1), (requestCopy.To, requestCopy.Entries.Count));
        Assert.Same(request, Request());
        Assert.Equal(responseCopy, Response());
        Assert.Null(_spares.Responses.Take());
    }

    [Fact]
    public void TakeOutput_ForFollowersInStep_GivesEachAppendEntriesOfItsOwn()
    {
        var single = new SingleCore();
        single.Core.Spares = _spares;
        var appends = single.Lead().Messages.OfType<AppendRequest>().ToArray();
        appends[0].GiveBack();
        Assert.Single(appends[1].Entries);
    }

    private AppendRequest Request()
    {
        var request = AppendRequest.Of(_spares, new(1), new(2), new(3), new(4), new(3), new(4), out var entries);
        entries.Add(SingleCore.Entry(5, 3));
        return request;
    }

    private AppendResponse Response() => AppendResponse.Of(_spares, new(2), new(1), new(3), new(5), rejected: true, new(2), new(1));
}
