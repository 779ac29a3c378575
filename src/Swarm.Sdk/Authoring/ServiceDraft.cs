namespace Swarm.Sdk.Authoring;

/// <summary>What the steps of one service share.</summary>
internal sealed class ServiceDraft
{
    private Part? _last;

    /// <summary>How long a service that cannot start again is awaited when its host is unreachable.</summary>
    internal static TimeSpan StatefulLease => TimeSpan.FromMinutes(10);

    /// <summary>The draft of its process.</summary>
    internal required ActivityDraft Host { get; init; }

    internal ServiceRecovery Recovery { get; set; }

    /// <summary>The instrument that each call uses; null for none.</summary>
    internal InstrumentUse? Instrument { get; set; }

    internal bool IsDisposed => _last?.Role == ServiceRole.End;

    /// <summary>Makes a step its process, its next call, or its end.</summary>
    internal void Add(ActivityDraft step, ServiceRole role)
    {
        step.Service = _last = new Part(this, step.Name, _last) { Role = role };
        step.RunsEachTime = role is ServiceRole.Host or ServiceRole.End;
        if (role != ServiceRole.End)
        {
            step.Needs = new(0, null, 0);
        }

        if (role == ServiceRole.Host)
        {
            step.Lease = StatefulLease;
        }

        if (role == ServiceRole.Change)
        {
            // A call is the agent's own work, also if the service is on one of its workers.
            step.Place = Host.Place?.StartsWith(Placement.GroupPrefix, StringComparison.Ordinal) == true
                ? null : Host.Place;
            step.Instrument = Instrument;
        }
    }

    /// <summary>One step of a service.</summary>
    /// <param name="service">The service.</param>
    /// <param name="name">The step's name.</param>
    /// <param name="earlier">The step before it; null for the process.</param>
    internal sealed class Part(ServiceDraft service, string name, Part? earlier)
    {
        internal ServiceDraft Service => service;

        internal ServiceRole Role { get; set; }

        /// <summary>It is fixed when it is first read, so the steps are frozen in their order.</summary>
        internal ServiceUse Use => field ??= new(service.Host.Name, Role, service.Recovery, Previous);

        private string Previous => earlier is null || service.Recovery == ServiceRecovery.Restart ? ""
            : earlier.Role == ServiceRole.Change ? earlier.Name : earlier.Use.Previous;

        private string Name => name;
    }
}
