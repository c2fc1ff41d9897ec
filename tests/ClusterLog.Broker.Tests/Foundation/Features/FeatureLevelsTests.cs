using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Foundation.Features;

public sealed class FeatureLevelsTests
{
    [Theory]
    [InlineData("0.1.0+levels.1-2", "0.1.0", 1, 2)]
    [InlineData("1.2.3-rc.1+levels.3-12", "1.2.3-rc.1", 3, 12)]
    [InlineData("0.1.0", "0.1.0", 1, 1)]
    [InlineData("", "", 1, 1)]
    [InlineData("0.1.0+levels.", "0.1.0+levels.", 1, 1)]
    [InlineData("0.1.0+levels.2", "0.1.0+levels.2", 1, 1)]
    [InlineData("0.1.0+levels.2-1", "0.1.0+levels.2-1", 1, 1)]
    [InlineData("0.1.0+levels.0-1", "0.1.0+levels.0-1", 1, 1)]
    [InlineData("0.1.0+levels.-1-2", "0.1.0+levels.-1-2", 1, 1)]
    [InlineData("0.1.0+levels.1-99999999999", "0.1.0+levels.1-99999999999", 1, 1)]
    public void Read_OfAVersion_GivesWhatItAnnounces(string version, string program, int lowest, int highest) =>
        Assert.Equal((program, new FeatureLevels(lowest, highest)), FeatureLevels.Read(version));

    [Fact]
    public void Announce_ReadsBack() => Assert.Equal(
        ("0.1.0", FeatureLevel.Spoken), FeatureLevels.Read(FeatureLevel.Spoken.Announce("0.1.0")));

    [Fact]
    public void ToString_NamesWhatIsSpoken()
    {
        Assert.Equal("feature level 1", FeatureLevels.Unannounced.ToString());
        Assert.Equal("feature levels 1 to 2", new FeatureLevels(1, 2).ToString());
    }
}
