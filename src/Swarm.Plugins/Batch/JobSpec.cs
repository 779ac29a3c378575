namespace Swarm.Plugins.Batch;

/// <summary>A job to submit: one script, run once or for each element of an array.</summary>
internal sealed record JobSpec
{
    /// <summary>The job's name, by which it is found if its id was lost.</summary>
    internal required string Name { get; init; }

    internal required string Script { get; init; }

    internal required string WorkingDirectory { get; init; }

    /// <summary>The file for the batch system's own output about the job.</summary>
    internal required string SystemLogPath { get; init; }

    /// <summary>The requirements of the job, or of each element.</summary>
    internal required JobRequirements Needs { get; init; }

    /// <summary>Whether the script has a launcher, which needs an allocation to start its tasks in.</summary>
    internal bool HasLauncher { get; init; }

    /// <summary>The time that the program needs to save its checkpoint; null if it has none.</summary>
    internal TimeSpan? Grace { get; init; }

    /// <summary>Whether the script itself writes to <see cref="SystemLogPath"/>, which must not be replaced.</summary>
    internal bool WritesOwnLog { get; init; }

    /// <summary>The number of array elements, indexed from 0; 0 for a single job.</summary>
    internal int Elements { get; init; }

    /// <summary>The 0-based number of this array among those with the same name.</summary>
    internal int Part { get; init; }

    /// <summary>How many elements may run at once; 0 for no limit.</summary>
    internal int AtOnce { get; init; }

    /// <summary>The names of the submitting command's variables, for a system that passes on none by default.</summary>
    internal IEnumerable<string> Variables { get; init; } = [];

    /// <summary><see cref="AtOnce"/> as Slurm, LSF and PBS write it after an array's range.</summary>
    internal string Throttle => AtOnce > 0 ? $"%{AtOnce}" : "";

    /// <summary>What to append to <see cref="SystemLogPath"/>, so that each element has a file of its own.</summary>
    /// <param name="index">The batch system's placeholder for the array index.</param>
    internal string LogSuffix(string index) => Elements > 1 ? index : "";
}
