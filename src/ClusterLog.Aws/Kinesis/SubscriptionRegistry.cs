namespace ClusterLog.Aws.Kinesis;

/// <summary>The open subscriptions of this broker: one per consumer and shard. Thread safe.</summary>
internal sealed class SubscriptionRegistry(TimeProvider time)
{
    public const int CountMax = 10_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<(Guid Topic, string Consumer, int Shard), Claim> _claims = [];
    private int _count;

    /// <summary>Takes over an older subscription. Dispose the result when the subscription ends.</summary>
    /// <param name="exclusive">How old that one must be.</param>
    /// <exception cref="Wire.AwsException">The older one is too young, or there are too many.</exception>
    public Claim Open(Guid topic, string consumer, int shard, TimeSpan exclusive)
    {
        var key = (topic, consumer, shard);
        lock (_gate)
        {
            var older = _claims.GetValueOrDefault(key);
            if (older is not null && time.GetElapsedTime(older.OpenedAt) < exclusive)
            {
                throw TooYoung(consumer, shard, exclusive);
            }

            if (_count >= CountMax)
            {
                throw KinesisErrors.OverLimit($"This broker already serves {CountMax} subscriptions.");
            }

            _count++;
            older?.IsTakenOver = true;
            return _claims[key] = new(time.GetTimestamp(), claim => Close(key, claim));
        }
    }

    /// <summary>Ends a subscription for one on another broker. False if it is too young for that.</summary>
    public bool TryYield(Guid topic, string consumer, int shard, TimeSpan exclusive)
    {
        lock (_gate)
        {
            var older = _claims.GetValueOrDefault((topic, consumer, shard));
            if (older is not null && time.GetElapsedTime(older.OpenedAt) < exclusive)
            {
                return false;
            }

            older?.IsTakenOver = true;
            _claims.Remove((topic, consumer, shard));
            return true;
        }
    }

    public static Exception TooYoung(string consumer, int shard, TimeSpan exclusive) => KinesisErrors.InUse(
        $"Consumer {consumer} subscribed to {ShardMap.IdOf(shard)} less than "
        + $"{(int)exclusive.TotalSeconds} seconds ago.");

    private void Close((Guid, string, int) key, Claim claim)
    {
        lock (_gate)
        {
            _count--;
            if (!claim.IsTakenOver)
            {
                _claims.Remove(key);
            }
        }
    }

    /// <param name="openedAt">A timestamp of the registry's clock.</param>
    internal sealed class Claim(long openedAt, Action<Claim> close) : IDisposable
    {
        private volatile bool _isTakenOver;

        public long OpenedAt => openedAt;

        public bool IsTakenOver
        {
            get => _isTakenOver;
            set => _isTakenOver = value;
        }

        public void Dispose() => close(this);
    }
}
