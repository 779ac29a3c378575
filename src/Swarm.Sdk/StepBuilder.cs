using Swarm.Sdk.Authoring;

namespace Swarm.Sdk;

/// <summary>An activity of a step that has yet to get its script; see <see cref="Campaign.Step"/>.</summary>
public sealed class StepBuilder
{
    private readonly Campaign _campaign;
    private readonly string _step;
    private readonly string _name;

    internal StepBuilder(Campaign campaign, string step, string name) =>
        (_campaign, _step, _name) = (campaign, step, name);

    /// <summary>
    /// Adds the activity, with a Bash script as for <see cref="Campaign.Bash"/>. What the script names is declared:
    /// activities, outputs and the user's files are its inputs, and each <see cref="StepFile"/> is an output. Other
    /// values are quoted, so each is one word; <c>{flags:raw}</c> inserts one as code.
    /// </summary>
    public Activity Bash(StepScript script) => new ScriptBinder(_campaign).Add(_name, script).InStep(_step);
}
