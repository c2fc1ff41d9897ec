namespace ClusterLog.Client.Tests.Support;

/// <summary>What tests expect of a producer.</summary>
internal static class ProducerAssert
{
    /// <summary>All memory goes back to the buffer. That of a batch does so just after its report, with which a flush is over already.</summary>
    public static void BufferEmpties(Producer producer) => Assert.True(
        SpinWait.SpinUntil(() => producer.GetStatistics().BufferedBytes == 0, TimeSpan.FromSeconds(30)),
        "Bytes stay in the buffer.");
}
