using System.Buffers;
using System.Collections.Concurrent;
using Microsoft.AspNetCore.Connections;

namespace ClusterLog.Replication.Foundation.Sockets;

/// <summary>
/// The memory between sockets and whoever reads or writes frames: pinned blocks, of which a read or write of a socket
/// takes a whole one. The transport's own pool has blocks of 4 KiB, so that a batch of 256 KiB came in by 64 calls. Shared
/// by all connections of its owner; safe to use from any thread. What is rented is bounded by the connections' limits, what
/// is kept for reuse by the constructor's.
/// </summary>
internal sealed class SocketMemory : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    // A thread first gets the block that it returned last, which is the likeliest to be in its processor's cache.
    private readonly ConcurrentBag<Block> _free = [];
    private readonly int _freeBlocksMax;
    private int _freeBlocks;

    /// <param name="blockBytes">Bytes of one block.</param>
    /// <param name="freeBytesMax">What is kept for reuse; blocks that come back beyond it are left to the collector.</param>
    public SocketMemory(int blockBytes, long freeBytesMax)
    {
        BlockBytes = blockBytes;
        _freeBlocksMax = (int)(freeBytesMax / blockBytes);
    }

    /// <summary>Bytes of one block.</summary>
    public int BlockBytes { get; }

    /// <inheritdoc/>
    public override int MaxBufferSize => BlockBytes;

    /// <summary>Blocks that wait to be used again.</summary>
    public int FreeBlocks => Volatile.Read(ref _freeBlocks);

    /// <summary>This pool: the transport asks for several, and they may as well be one.</summary>
    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    /// <inheritdoc/>
    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, BlockBytes);
        if (_free.TryTake(out var block))
        {
            Interlocked.Decrement(ref _freeBlocks);
            block.MarkRented();
            return block;
        }

        return new Block(this);
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        // Whoever disposes of a pool that it asked for has this one, which others use too.
    }

    private void Return(Block block)
    {
        if (Interlocked.Increment(ref _freeBlocks) <= _freeBlocksMax)
        {
            _free.Add(block);
        }
        else
        {
            Interlocked.Decrement(ref _freeBlocks);
        }
    }

    private sealed class Block(SocketMemory pool) : IMemoryOwner<byte>
    {
        private bool _isRented = true;

        public Memory<byte> Memory { get; } = GC.AllocateUninitializedArray<byte>(pool.BlockBytes, pinned: true);

        public void MarkRented() => _isRented = true;

        public void Dispose()
        {
            // Given back twice it would be rented twice.
            if (!Interlocked.Exchange(ref _isRented, false))
            {
                throw new InvalidOperationException("A socket memory block was released twice.");
            }

            pool.Return(this);
        }
    }
}
