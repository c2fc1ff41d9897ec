using ClusterLog.Chaos.Swarm.Drawing;

namespace ClusterLog.Chaos.Tests.Swarm;

public sealed class DrawTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void Draw_SameSeed_SameSituation()
    {
        Assert.Equal(SituationDraw.Draw(7, 4).Choices, SituationDraw.Draw(7, 4).Choices);
        Assert.NotEqual(SituationDraw.Draw(7, 4).Choices, SituationDraw.Draw(8, 4).Choices);
    }

    [Fact]
    public void Draw_AnySeed_GivesEachLaneClientsAndOneValuePerSetting() => Assert.All(Enumerable.Range(0, 50), seed =>
    {
        var situation = SituationDraw.Draw(seed, 3);
        Assert.Equal([1, 2, 3], situation.Lanes);
        foreach (var lane in situation.Lanes.Select(situation.Of))
        {
            Assert.Contains(lane, choice => choice.Kind == FeatureKind.Sender);
            Assert.Contains(lane, choice => choice.Kind == FeatureKind.Reader);
            Assert.Distinct(lane.Select(choice => (choice.Kind, choice.ToSetting().Key)));
        }
    });

    [Fact]
    public void FindSeedWithFaults_AnyStart_DrawsFaults() => Assert.All(Enumerable.Range(0, 30), start =>
        Assert.NotEmpty(SituationDraw.Draw(SituationDraw.FindSeedWithFaults(start), 4).Of(FeatureKind.Fault)));

    [Fact]
    public void Draw_300Seeds_TriesNearlyAllPairs()
    {
        var coverage = new PairCoverage();
        for (var seed = 1; seed <= 300; seed++)
        {
            coverage.Add(SituationDraw.Draw(seed, lanes: 4), refused: []);
        }

        Assert.InRange(coverage.TriedShare, 0.95, 1);
    }

    [Fact]
    public void Coverage_FeaturesOfDifferentLanes_AreNoPair()
    {
        var coverage = new PairCoverage();
        Choice[] choices =
        [
            new(Choice.Cluster, FeatureKind.Fault, "kill"),
            new(1, FeatureKind.Sender, "kafka"),
            new(2, FeatureKind.Sender, "native"),
        ];
        coverage.Add(new Situation(1, choices), refused: []);
        using var report = new StringWriter();
        coverage.Write(report);

        Assert.Contains("Sender:kafka + Sender:native", report.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("Fault:kill + Sender:native", report.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Read_WhatWasWritten_IsTheSame() => Assert.All(Enumerable.Range(0, 20), seed =>
    {
        var situation = SituationDraw.Draw(seed, 4);
        situation.Write(_file);

        Assert.Equal(seed, Situation.Read(_file).Seed);
        Assert.Equal(situation.Choices, Situation.Read(_file).Choices);
    });

    [Theory]
    [InlineData("not JSON")]
    [InlineData("null")]
    [InlineData("""{"lane":1,"kind":"Sender"}""")]
    [InlineData("""{"lane":1,"kind":"Sender","name":"pigeon"}""")]
    [InlineData("""{"lane":0,"kind":"Sender","name":"native"}""")]
    [InlineData("""{"lane":0,"kind":"Fault","name":"kill","value":"long"}""")]
    [InlineData("""{"lane":1,"kind":"Topic","name":"partitions","value":"three"}""")]
    public void Read_ABadLine_NamesIt(string line)
    {
        File.WriteAllLines(_file, ["""{"seed":1}""", line]);

        var error = Assert.Throws<InvalidDataException>(() => Situation.Read(_file));

        Assert.Contains("line 2", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Read_TwoUpgrades_NamesTheSecond()
    {
        var upgrade = new Choice(Choice.Cluster, FeatureKind.Release, FeatureTable.HeldUpgrade);
        new Situation(1, [upgrade, upgrade]).Write(_file);

        var error = Assert.Throws<InvalidDataException>(() => Situation.Read(_file));

        Assert.Contains("line 3", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Shrink_AFaultOfThreeChoices_LeavesExactlyThose()
    {
        for (var seed = 0; seed < 20; seed++)
        {
            var situation = SituationDraw.Draw(seed, 4);
            var cause = situation.Of(lane: 2).TakeLast(2).Prepend(situation.Of(Choice.Cluster)[0]).ToList();

            var shrunk = await Shrinker.ShrinkAsync(
                situation, lane: 2, candidate => Task.FromResult(cause.TrueForAll(candidate.Choices.Contains)));

            Assert.Equal(cause, shrunk.Choices);
        }
    }
}
