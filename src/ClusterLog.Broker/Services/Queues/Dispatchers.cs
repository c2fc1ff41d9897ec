namespace ClusterLog.Broker.Services.Queues;

/// <summary>The dispatchers of the subscriptions that have consumers here. Safe to use from any thread.</summary>
internal sealed class Dispatchers(ClientServices services)
{
    private const int CountBeforePruningMin = 16;

    private readonly Dictionary<string, Dispatcher> _bySubscription = [];
    private int _countBeforePruning = CountBeforePruningMin;

    /// <summary>Counts a receive as a consumer. The caller has to leave <see cref="Dispatcher.Consumers"/>.</summary>
    public Dispatcher Enter(string subscription)
    {
        lock (_bySubscription)
        {
            if (!_bySubscription.TryGetValue(subscription, out var dispatcher))
            {
                Prune();
                _bySubscription.Add(subscription, dispatcher = new Dispatcher(services, subscription));
            }

            dispatcher.Consumers.Enter();
            return dispatcher;
        }
    }

    public Dispatcher? Find(string subscription)
    {
        lock (_bySubscription)
        {
            return _bySubscription.GetValueOrDefault(subscription);
        }
    }

    private void Prune()
    {
        if (_bySubscription.Count < _countBeforePruning)
        {
            return;
        }

        foreach (var (subscription, dispatcher) in _bySubscription)
        {
            if (dispatcher.Consumers.Value == 0)
            {
                _bySubscription.Remove(subscription);
            }
        }

        _countBeforePruning = Math.Max(CountBeforePruningMin, 2 * _bySubscription.Count);
    }
}
