using System.Globalization;

namespace Swarm.Agent.Programs;

/// <summary>Assigns an agent's GPUs to attempts, each device to one attempt at a time.</summary>
internal sealed class GpuPool
{
    private const string Cuda = "CUDA_VISIBLE_DEVICES";
    private const string Rocr = "ROCR_VISIBLE_DEVICES";
    private const string Hip = "HIP_VISIBLE_DEVICES";
    private const string CudaOrder = "CUDA_DEVICE_ORDER";
    private const string Intel = "ZE_AFFINITY_MASK";
    private const string IntelHierarchy = "ZE_FLAT_DEVICE_HIERARCHY";

    private readonly Lock _gate = new();
    private readonly SortedSet<int> _free;
    private readonly int _count;
    private readonly string[]? _cuda;
    private readonly string[]? _rocr;
    private readonly string[]? _intel;
    private readonly string? _hierarchy;
    private readonly string? _order;
    private readonly bool _mayBeIntel;
    private readonly bool _isAmd;
    private TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>A pool of the devices that an environment lists, or of 0, 1, ... where it lists none.</summary>
    /// <param name="count">How many GPUs the agent declares.</param>
    /// <param name="variable">Reads a variable of the agent's environment.</param>
    /// <param name="exists">Tells whether a device file exists.</param>
    internal GpuPool(int count, Func<string, string?> variable, Predicate<string> exists)
    {
        const StringSplitOptions Trimmed = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        _count = count;
        _free = [.. Enumerable.Range(0, count)];
        _cuda = variable(Cuda)?.Split(',', Trimmed);
        _rocr = variable(Rocr)?.Split(',', Trimmed);
        _intel = variable(Intel)?.Split(',', Trimmed) is [_, ..] mask ? mask : null;
        _hierarchy = variable(IntelHierarchy);
        _order = variable(CudaOrder);
        _mayBeIntel = !exists(GpuDevices.Nvidia) && !exists(GpuDevices.Amd);
        _isAmd = (_rocr is not null && _cuda is null) || (exists(GpuDevices.Amd) && !exists(GpuDevices.Nvidia));
    }

    /// <summary>The variables that list the visible devices.</summary>
    internal static IReadOnlyList<string> Variables { get; } = [Cuda, Rocr, Intel];

    /// <summary>The variables that a pool reads.</summary>
    internal static IEnumerable<string> Settings => [.. Variables, IntelHierarchy, CudaOrder];

    /// <summary>The pool of this process.</summary>
    internal static GpuPool OfHost(int count) => new(count, Environment.GetEnvironmentVariable, File.Exists);

    /// <summary>
    /// Takes devices. The core never starts more than fits, so this waits only for a canceled attempt whose programs
    /// are still in their grace period.
    /// </summary>
    internal async ValueTask<IReadOnlyList<int>> TakeAsync(int count, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task released;
            lock (_gate)
            {
                if (_free.Count >= Math.Min(count, _count))
                {
                    int[] slots = [.. _free.Take(count)];
                    _free.ExceptWith(slots);
                    return slots;
                }

                released = _released.Task;
            }

            await released.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Takes the devices that an earlier process has given to a program.</summary>
    internal void Reserve(IReadOnlyList<int> slots)
    {
        lock (_gate)
        {
            _free.ExceptWith(slots);
        }
    }

    /// <summary>Returns devices.</summary>
    internal void Release(IReadOnlyList<int> slots)
    {
        if (slots.Count == 0)
        {
            return;
        }

        lock (_gate)
        {
            _free.UnionWith(slots.Where(slot => slot < _count));
            _released.SetResult();
            _released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    /// <summary>The variables that show exactly these devices; none if the agent declares no GPU.</summary>
    internal IEnumerable<KeyValuePair<string, string>> VariablesOf(IReadOnlyList<int> slots)
    {
        if (_count == 0)
        {
            yield break;
        }

        // Ray and verl refuse the ROCR variable beside CUDA's, or without HIP's, which counts in what ROCR leaves.
        if (_isAmd)
        {
            string devices = Names(slots, _rocr ?? _cuda);
            int count = devices.Split(',', StringSplitOptions.RemoveEmptyEntries).Length;
            yield return new(Rocr, devices);
            yield return new(Hip, string.Join(',', Enumerable.Range(0, count)));
        }

        // ROCm applies the CUDA variable to what the ROCR variable leaves, so both together would hide the device.
        if (!_isAmd || slots.Count == 0)
        {
            yield return new(Cuda, Names(slots, _cuda ?? _rocr));
        }

        // CUDA's numbers depend on it.
        if (_order is not null)
        {
            yield return new(CudaOrder, _order);
        }

        // Intel's mask has no value for no device. The hierarchy decides whether its numbers are cards or tiles.
        if (_mayBeIntel && slots.Count > 0)
        {
            yield return new(Intel, Names(slots, _intel));
            if (_hierarchy is not null)
            {
                yield return new(IntelHierarchy, _hierarchy);
            }
        }
    }

    // An agent that declares more GPUs than it lists shares them in turn.
    private static string Names(IReadOnlyList<int> slots, string[]? listed) => listed is [] ? "" : string.Join(
        ',',
        slots.Select(slot => listed?[slot % listed.Length] ?? slot.ToString(CultureInfo.InvariantCulture)).Distinct());
}
