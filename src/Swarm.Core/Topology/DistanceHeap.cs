namespace Swarm.Core.Topology;

/// <summary>A binary min-heap of nodes by distance. Ties go to the smaller node.</summary>
internal sealed class DistanceHeap
{
    private ulong[] _keys = new ulong[64];

    internal int Count { get; private set; }

    internal void Clear() => Count = 0;

    internal void Push(int distance, int node)
    {
        if (Count == _keys.Length)
        {
            Array.Resize(ref _keys, Count * 2);
        }

        ulong key = ((ulong)(uint)distance << 32) | (uint)node;
        ulong[] keys = _keys;
        int at = Count++;
        while (at > 0)
        {
            int parent = (at - 1) >> 1;
            if (keys[parent] <= key)
            {
                break;
            }

            keys[at] = keys[parent];
            at = parent;
        }

        keys[at] = key;
    }

    internal (int Distance, int Node) Pop()
    {
        ulong[] keys = _keys;
        ulong top = keys[0];
        ulong last = keys[--Count];
        int count = Count;
        int at = 0;
        for (int child = 1; child < count; child = (at << 1) + 1)
        {
            if (child + 1 < count && keys[child + 1] < keys[child])
            {
                child++;
            }

            if (last <= keys[child])
            {
                break;
            }

            keys[at] = keys[child];
            at = child;
        }

        keys[at] = last;
        return ((int)(top >> 32), (int)(uint)top);
    }
}
