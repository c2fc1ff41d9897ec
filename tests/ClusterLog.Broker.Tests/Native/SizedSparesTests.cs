using ClusterLog.Broker.Services.Fetching;

namespace ClusterLog.Broker.Tests.Native;

/// <summary>What is kept to be used again, and what is not.</summary>
public sealed class SizedSparesTests
{
    private readonly SizedSpares<string> _spares = new(bytesMax: 100, eachBytesMax: 60);

    [Fact]
    public void GiveBack_OfOneThatIsTooLarge_KeepsNothing()
    {
        _spares.GiveBack("large", 61);
        Assert.Null(_spares.Take());
    }

    [Fact]
    public void GiveBack_BeyondWhatAllMayKeep_KeepsNoMoreUntilOneIsTaken()
    {
        _spares.GiveBack("first", 50);
        _spares.GiveBack("second", 50);
        _spares.GiveBack("too many", 1);
        Assert.Equal("second", _spares.Take());
        _spares.GiveBack("third", 50);
        Assert.Equal(("third", "first", null), (_spares.Take(), _spares.Take(), _spares.Take()));
    }
}
