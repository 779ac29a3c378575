using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>The steps that features are made of. What they write depends on all that they read.</summary>
internal static class Scripts
{
    /// <summary>Sets <c>seen</c> to a checksum of the item and the inputs, and adds a witness line.</summary>
    internal const string Prelude = """
        mkdir -p in
        seen=$({ echo "${ITEM-}"; find in -mindepth 2 -type d -empty
          find in -type f -perm -u+x; find in -type f -exec cksum {} +; } | LC_ALL=C sort | cksum)
        seen=${seen%% *}
        witness() { echo "$SWARM_ACTIVITY$1 $seen $SWARM_AGENT" >> "$OUTSIDE/witness"; }
        witness ''

        """;

    /// <summary>A step that writes <c>out</c>: by default a file, with its name and what it has seen.</summary>
    internal static Step Work(string name, IEnumerable<StepInput> reads, string script = "echo $salt $seen > out") =>
        new(name, StepKind.Bash) { Command = $"{Prelude}salt={name}\n{script}", Reads = [.. reads], Writes = ["out"] };

    /// <summary>A step without inputs and outputs.</summary>
    internal static Step Effect(string name, string script = "") => Work(name, [], script) with { Writes = [] };

    /// <summary>The step with a command that it runs before its work.</summary>
    internal static Step Before(Step step, string command) =>
        step with { Command = step.Command.Insert(Prelude.Length, $"{command}\n") };

    /// <summary>The step, which fails while the round is broken. In a fan-out, about half of its items do.</summary>
    internal static Step Failing(Step step) =>
        Before(step, """if [ -e "$OUTSIDE/broken" ] && { [ -z "$ITEM" ] || ((seen % 2)); }; then exit 3; fi""");

    /// <summary>A step that writes <c>table</c>, which no other step reads.</summary>
    internal static Step Table(string name, IEnumerable<StepInput> reads) =>
        Work(name, reads, "echo $salt $seen > table") with { Writes = ["table"] };

    /// <summary>An executable file that works like <see cref="Work"/>.</summary>
    internal static string Tool(int version) => $"#!/bin/bash\n{Prelude}echo version {version} $seen > out\n";
}
