namespace ClusterLog.Protocol.Tests;

public class QueueNamesTests
{
    [Fact]
    public void Of_LegalName_StaysReadable() => Assert.Equal(("a_b.fifo", "eu._.jobs"), (QueueNames.Of("a_b.fifo"), QueueNames.Of("jobs", "eu")));

    [Fact]
    public void Of_RandomNames_AreLegalAndDistinct()
    {
        var random = new Random(1);
        var queues = Enumerable.Range(0, 20_000).Select(_ => (Name: Draw(), Host: Draw())).ToHashSet();
        queues.UnionWith(queues.Select(static queue => (QueueNames.Of(queue.Name, queue.Host), "/")).ToList());
        var names = queues.Select(static queue => QueueNames.Of(queue.Name, queue.Host)).ToHashSet();
        Assert.Equal(queues.Count, names.Count);
        Assert.All(names, static name => Assert.True(TopicName.IsValid(name) && name is not ['_', '_', ..], name));

        string Draw() => string.Concat(random.GetItems([".", "_", "-", "/", "é", new string('a', 80)], random.Next(5)));
    }
}
