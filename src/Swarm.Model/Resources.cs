namespace Swarm.Model;

/// <summary>The resources that an activity needs or an agent offers.</summary>
/// <param name="MilliCores">CPU cores in thousandths: 1000 is one core.</param>
/// <param name="MemoryBytes">Memory in bytes; 0 if none is requested.</param>
/// <param name="Gpus">The number of whole GPUs.</param>
public sealed record Resources(int MilliCores = 1000, long MemoryBytes = 0, int Gpus = 0)
{
    /// <summary>One core and nothing else, which is the default for an activity.</summary>
    public static Resources OneCore { get; } = new();

    /// <summary>The number of cores, for display.</summary>
    public double Cores => MilliCores / 1000.0;

    /// <summary>Whether these resources fit within the offered ones.</summary>
    public bool FitsIn(Resources offered) =>
        MilliCores <= offered.MilliCores && MemoryBytes <= offered.MemoryBytes && Gpus <= offered.Gpus;

    /// <summary>Returns the sum.</summary>
    public Resources Plus(Resources other) =>
        new(MilliCores + other.MilliCores, MemoryBytes + other.MemoryBytes, Gpus + other.Gpus);

    /// <summary>Returns the difference.</summary>
    public Resources Minus(Resources other) =>
        new(MilliCores - other.MilliCores, MemoryBytes - other.MemoryBytes, Gpus - other.Gpus);
}
