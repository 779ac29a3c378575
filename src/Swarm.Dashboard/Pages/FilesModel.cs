using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Pages;

/// <summary>The files of a data reference.</summary>
public sealed record FilesModel(string Reference, DataPlaces Places);
