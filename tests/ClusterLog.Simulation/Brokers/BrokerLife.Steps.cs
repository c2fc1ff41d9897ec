using ClusterLog.Replication.Foundation.Threads;
using ClusterLog.Replication.Shards;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Brokers;

/// <content>What a broker's threads would do, as events of the world.</content>
internal sealed partial class BrokerLife
{
    /// <summary>Ticks between two looks at storage by the clock, since it retries some things about each second.</summary>
    private const int TicksPerStorageLook = 5;

    /// <summary>Everything that a process does comes through here: it may die in the middle of it.</summary>
    private void Run(Action action) => _broker.Run(this, action);

    /// <summary>True, and the event put off, when the process or its disk cannot act now.</summary>
    private bool IsPutOff(IScheduled scheduled, bool needsDisk)
    {
        var until = needsDisk ? Math.Max(_broker.PausedUntil, _broker.DiskStalledUntil) : _broker.PausedUntil;
        if (_world.Now >= until)
        {
            return false;
        }

        _world.At(until, scheduled);
        return true;
    }

    /// <summary>One turn of the shard: all that has arrived, then the writes and messages that follow from it.</summary>
    private sealed class ShardTurn(BrokerLife life) : IScheduled
    {
        private Action? _process;
        private bool _isScheduled;

        public void Wake()
        {
            if (!_isScheduled)
            {
                _isScheduled = true;
                life._world.After(life._turns.Between(10, life._world.Settings.TurnDelayMax), this);
            }
        }

        public void Run()
        {
            if (life.IsDead || life.IsPutOff(this, needsDisk: false))
            {
                return;
            }

            _isScheduled = false;
            life.Run(_process ??= Process);
        }

        private void Process()
        {
            // As in the product, requests go on after the turn. Within it, one that asks again at once would never see
            // the clock move.
            using var followUps = FollowUps.Begin();
            while (life.Shard.Inbox.TryTake(out var work))
            {
                if (work.Work is ShardWrites.DurableWork durable)
                {
                    life._world.OnDurable(life._broker, durable.Submission, life._isWalSynced);
                }

                var replicas = life.Shard.Replicas.Count;
                life.Shard.Run(work);
                if (life.Shard.Replicas.Count != replicas)
                {
                    life._world.OnReplicasChanged(life._broker);
                }
            }

            life.Shard.EndTurn();

            // Before the process ends, if this was its last turn: what it has sent is on its way all the same.
            if (!life._broker.Disk.IsDown)
            {
                life._broker.AfterTurn();
            }
        }
    }

    /// <summary>One step of one of storage's threads.</summary>
    private sealed class StorageStep(BrokerLife life, Func<bool> step) : IScheduled
    {
        private Action? _process;
        private bool _isScheduled;

        public void Wake()
        {
            if (!_isScheduled)
            {
                _isScheduled = true;
                life._world.After(life.DrawDiskDelay(), this);
            }
        }

        public void Run()
        {
            if (life.IsDead || life.IsPutOff(this, needsDisk: true))
            {
                return;
            }

            _isScheduled = false;
            life.Run(_process ??= Process);
        }

        private void Process()
        {
            life._broker.Disk.LastWritten = null;
            if (step())
            {
                Wake();
            }

            if (this == life._steps[0])
            {
                life._isWalSynced = life._broker.Disk.LastWritten is not { HasUnsynced: true };
            }

            // Completions went straight into the inbox. As in the product, a shard without work takes no turn.
            if (life.Shard.Inbox.HasWork)
            {
                life._turn.Wake();
            }
        }
    }

    private sealed class ColdRead(BrokerLife life, Action read) : IScheduled
    {
        public void Run()
        {
            if (!life.IsDead && !life.IsPutOff(this, needsDisk: true))
            {
                life.Run(read);
                life._turn.Wake();
            }
        }
    }

    private sealed class BrokerTick(BrokerLife life) : IScheduled
    {
        private readonly int _ticksPerMaintenance = Math.Max(1, (int)(WorldSettings.Second / life._world.Settings.Tick));
        private int _count;

        public void Run()
        {
            if (life.IsDead || life.IsPutOff(this, needsDisk: false))
            {
                return;
            }

            life.Shard.Inbox.Post(new TickWork(maintains: ++_count % _ticksPerMaintenance == 0));
            life._turn.Wake();
            if (_count % TicksPerStorageLook == 0)
            {
                foreach (var step in life._steps)
                {
                    step.Wake();
                }

                life.ReportDisk();
            }

            life._world.After(life._broker.Clock.ToWorld(life._world.Settings.Tick), this);
        }
    }
}
