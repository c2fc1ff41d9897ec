using ClusterLog.Broker.State.Metadata;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>Runs a delegate on the coordinator's leader. The delegate completes the work, refuses it or proposes a command.</summary>
internal sealed class KafkaGroupWork<TAnswer>(PartitionInfo coordinator, Action<KafkaGroupWork<TAnswer>, GroupCoordinator> serve)
    : GroupWork<TAnswer>(coordinator)
    where TAnswer : class
{
    private Func<GroupResult, TAnswer>? _answer;

    public override void ServeBy(GroupCoordinator machine) => serve(this, machine);

    /// <param name="answer">Called if the command succeeds, before the next one is applied.</param>
    public void Propose(GroupCommand command, Func<GroupResult, TAnswer> answer)
    {
        _answer = answer;
        Machine!.Propose(this, command);
    }

    protected override TAnswer ToAnswer(GroupResult result) => _answer!(result);
}
