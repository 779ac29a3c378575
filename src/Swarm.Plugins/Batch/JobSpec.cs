namespace Swarm.Plugins.Batch;

/// <summary>A job to submit: one script, once or for each element of an array.</summary>
internal sealed record JobSpec
{
    /// <summary>Its name, by which it is found if its id got lost.</summary>
    internal required string Name { get; init; }

    /// <summary>The path of its script.</summary>
    internal required string Script { get; init; }

    /// <summary>Where it works.</summary>
    internal required string WorkingDirectory { get; init; }

    /// <summary>The file that gets what the batch system itself says about it.</summary>
    internal required string WordsPath { get; init; }

    /// <summary>What it needs, or each of its elements.</summary>
    internal required JobNeeds Needs { get; init; }

    /// <summary>How many elements there are, with places from 0; 0 for a single job.</summary>
    internal int Elements { get; init; }

    /// <summary>Which of the arrays of its name it is, from 0.</summary>
    internal int Part { get; init; }

    /// <summary>How many elements may run at once; 0 for as many as there is room for.</summary>
    internal int AtOnce { get; init; }

    /// <summary>The names of the submitting command's variables, for a system that passes on none by default.</summary>
    internal IEnumerable<string> Variables { get; init; } = [];

    /// <summary><see cref="AtOnce"/> as Slurm, LSF and PBS write it behind the range of an array.</summary>
    internal string Throttle => AtOnce > 0 ? $"%{AtOnce}" : "";
}
