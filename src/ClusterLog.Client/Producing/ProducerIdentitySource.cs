using ClusterLog.Client.Foundation;
using ClusterLog.Client.Metadata;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Producing;

/// <summary>Asks for the producer's identity when it is first needed, and for another when a partition lost its own.</summary>
internal sealed class ProducerIdentitySource
{
    private readonly Lock _gate = new();
    private readonly ClusterAccess _access;
    private readonly string _name;
    private Task<ProducerIdentity>? _current;
    private bool _isRetired;
    private volatile Enlistment? _transaction;

    public ProducerIdentitySource(ClusterAccess access, string name)
    {
        _access = access;
        _name = name;
    }

    /// <summary>A transactional producer's current transaction, which is then the only source of identities.</summary>
    public Enlistment? Transaction
    {
        get => _transaction;
        set => _transaction = value;
    }

    /// <summary>The newest identity that is not <paramref name="spent"/>. All who ask at the same time share a request.</summary>
    public Task<ProducerIdentity> GetAsync(ProducerIdentity? spent)
    {
        lock (_gate)
        {
            var isUsable = _current is { IsCompleted: false }
                || (_current is { IsCompletedSuccessfully: true } && !_isRetired
                    && !_current.GetCompletedResult().Equals(spent));
            _isRetired = false;
            if (!isUsable)
            {
                _current = AskAsync();
            }

            return _current!;
        }
    }

    /// <summary>Ensures that senders that start from now on get an identity under which nothing was sent yet.</summary>
    public void Retire()
    {
        lock (_gate)
        {
            _isRetired = true;
        }
    }

    /// <summary>Waits until nothing is being asked any more.</summary>
    public async Task SettleAsync()
    {
        await Task.WhenAny(_current ?? Task.CompletedTask).ConfigureAwait(false);
    }

    private async Task<ProducerIdentity> AskAsync()
    {
        // The caller holds the lock.
        await Task.Yield();
        var response = await _access.RetryAsync(
            token => _access.CallAnyOnceAsync<InitProducerRequest, InitProducerResponse>(
                new InitProducerRequest(_name), token),
            CancellationToken.None).ConfigureAwait(false);
        return new ProducerIdentity(response.ProducerId, response.ProducerEpoch);
    }
}
