using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.Tests.State.Queues.Sorting;

/// <summary>
/// Random records to a backlog that has room for few of them, while entries are late or lost and leaders change: none is forgotten, none
/// early, and of each key one after the other.
/// </summary>
public sealed class RandomBacklogTests
{
    private const int Steps = 20_000;

    private static readonly int[] SpansMax = [0, 30, 1 << 24];

    public static TheoryData<int, int> Seeds => [.. from order in Enum.GetValues<QueueOrder>() from seed in Enumerable.Range(1, 20) select ((int)order, seed)];

    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait("Category", "Sweep")]
    public void Records_OfAnyKind_AreDeliveredOnTimeAndInOrder(int order, int seed)
    {
        var random = new Random(seed);
        var spanMax = SpansMax[seed % SpansMax.Length];
        var model = new BacklogModel((QueueOrder)order, random, spanMax) { KeyBatches = seed % 2 == 0 };
        for (var step = 0; step < Steps; step++)
        {
            Step(model, random);
        }

        // Nobody adds anything, and all that goes wrong is over.
        for (var step = 0; step < 10 * Steps && !model.IsDone; step++)
        {
            model.Pass(1);
            model.Read();
            model.Receive();
            model.Apply();
            model.Settle();
            model.Apply();
            model.Apply();
        }

        Assert.True(model.IsDone, $"{model.Delivered} of {model.Business} records were delivered");
        Assert.Equal(model.Business, model.Delivered);
        Assert.Equal(model.KeyBatches && (QueueOrder)order == QueueOrder.Key, model.Batched > 0);
    }

    private static void Step(BacklogModel model, Random random)
    {
        switch (random.Next(1_000))
        {
            case < 50:
                model.Produce(random.Next(1, 5));
                break;
            case < 150:
                // Clocks are set back, too.
                model.Pass(random.Next(-5, 20));
                break;
            case < 151:
                model.Pass(random.Next(10) == 0 ? -1_500 : 300);
                break;
            case < 160:
                model.CheckCount();
                break;
            case < 300:
                model.Read();
                break;
            case < 450:
                model.Receive();
                break;
            case < 650:
                model.Settle();
                break;
            case < 990:
                model.Apply();
                break;
            case < 998:
                model.GiveUp();
                break;
            default:
                model.ChangeLeader();
                break;
        }
    }
}
