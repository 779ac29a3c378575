using System.Buffers;

namespace Swarm.Agent.Rpc;

/// <summary>One user's view of a shared memory pool.</summary>
/// <param name="shared">The pool, which it does not own.</param>
/// <param name="onReturned">Gets the size of each returned block, and the negative size of each rented one.</param>
internal sealed class CountingPool(MemoryPool<byte> shared, Action<int> onReturned) : MemoryPool<byte>
{
    public override int MaxBufferSize => shared.MaxBufferSize;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        IMemoryOwner<byte> block = shared.Rent(minBufferSize);
        onReturned(-block.Memory.Length);
        return new Block(block, onReturned);
    }

    protected override void Dispose(bool disposing)
    {
    }

    private sealed class Block(IMemoryOwner<byte> rented, Action<int> onReturned) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory => rented.Memory;

        public void Dispose()
        {
            onReturned(rented.Memory.Length);
            rented.Dispose();
        }
    }
}
