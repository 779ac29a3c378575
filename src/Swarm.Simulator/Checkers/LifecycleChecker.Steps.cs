using Swarm.Core.Policies;

namespace Swarm.Simulation.Checkers;

// An assignment may be void if other activities of its step keep failing at the winner.
internal sealed partial class LifecycleChecker
{
    // A missing program counts as this many failures.
    private const int SuspectFailures = 3;

    private readonly Dictionary<(CampaignId, WorkKind, AgentId), int> _stepFailures = [];

    private bool MayAvoidStep(ActivityId activity, AgentId agent) =>
        _stepFailures.GetValueOrDefault(StepAt(activity, agent)) >= SuspectFailures;

    private void CountStepFailure(ActivityId activity, AgentId agent, ActivityOutcome? result)
    {
        if (result is ActivityOutcome.Failed failed && failed.Code.IsRetryable() && !failed.Code.IsInfrastructure())
        {
            bool lacksProgram = failed.Code == ErrorCode.CannotStart || failed.Facts.ExitCode == 127
                || failed.AsRead().Facts.ExitCode == 127;
            _stepFailures[StepAt(activity, agent)] =
                _stepFailures.GetValueOrDefault(StepAt(activity, agent)) + (lacksProgram ? SuspectFailures : 1);
        }
    }

    private (CampaignId, WorkKind, AgentId) StepAt(ActivityId activity, AgentId agent) =>
        (activity.Campaign, WorkKind.Of("", _graphs[activity.Campaign], activity.Index), agent);
}
